# For the scripts that check the console; source it in web/. Installs the development packages if they are missing.
# shellcheck shell=bash
../../bin/require-node || exit
export NODE_OPTIONS="${NODE_OPTIONS:-} --max-semi-space-size=128" # the linters spend less time collecting garbage
exec 9<. # the lock of ./build
flock 9
if ! cmp -s package-lock.json node_modules/.installed-all; then
  npm ci --no-progress --loglevel=error
  cp package-lock.json node_modules/.installed
  cp package-lock.json node_modules/.installed-all
fi
exec 9<&-

install_browser() { command -v "${CHROMIUM:-chromium}" >/dev/null || ../../bin/install-packages browser; }

run_tests() { # directory with *.test.ts; optionally the one file's name, without .test.ts
  local built=target/tests${1#test} reports=${QUORATE_TEST_REPORTS:-target/reports}
  local report=$reports/TEST-console${2:+-$2}.xml files=("$1"/*.test.ts) status=0
  [ $# = 1 ] || files=("$1/$2.test.ts")
  mkdir -p "$reports"
  rm -f "$built"/*.test.js
  node_modules/.bin/esbuild "${files[@]}" --bundle --platform=node --format=esm --packages=external --outdir="$built" --log-level=warning || return
  node --test --test-reporter=spec --test-reporter-destination=stdout \
    --test-reporter=junit --test-reporter-destination="$report" "$built"/*.test.js || status=$?
  # Playwright colours its errors, and XML allows no control characters.
  LC_ALL=C sed -i 's/\x1b\[[0-9;]*m//g; s/[\x00-\x08\x0b\x0c\x0e-\x1f]//g' "$report" || return
  [ $status = 0 ] || return $status
  # Node.js reports a file without tests as one passed test that has the file's name.
  if grep '<testcase name="[^"]*\.test\.js"' "$report"; then
    echo "these files ran no test"
    return 1
  fi
}
