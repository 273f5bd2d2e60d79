name: build tools
description: Puts Maven 3.10 and Node.js 26, which Debian does not package, where sudo finds them.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: "26"
    - name: Fetch Maven with the runner's own, and link both tools
      shell: bash
      working-directory: ${{ runner.temp }}
      env:
        MAVEN: 3.10.3
      run: |
        mvn -q -B -ntp dependency:copy -Dartifact="org.apache.maven:apache-maven:$MAVEN:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$MAVEN-bin.tar.gz"
        sudo ln -sf "$PWD/apache-maven-$MAVEN/bin/mvn" "$(command -v node)" "$(command -v npm)" /usr/local/bin/
