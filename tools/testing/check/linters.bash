# The linters. With a revision as their argument, they leave out the files that have not changed since.
# shellcheck shell=bash

formatter_settings() { sed -n '/>spotless-maven-plugin</,/<\/plugin>/p'; }
compiler_settings() { sed -n -e '/<lint\./p' -e '/\(error-\?prone\|nullaway\)\.version>/p'; }

# A regular expression for the names of the Java files that must be checked.
java_files_to_check() { # a filter that prints the check's settings in pom.xml, [revision]
  local files
  if [ $# = 2 ] && [ "$(git show "$2:pom.xml" | "$1")" = "$("$1" <pom.xml)" ]; then
    files=$({ git diff --name-only "$2" -- '*.java'; git ls-files --others --exclude-standard -- '*.java'; } |
      sed 's#.*/##' | sort -u | paste -sd '|')
    [ ${#files} -ge 100000 ] || { echo "${files:-none}"; return; } # the limit of one argument is 128 KiB
  fi
  echo '[^/]*\.java'
}

check_formatting() { # [revision]
  local files
  files=$(java_files_to_check formatter_settings "$@")
  [ "$files" = none ] || mvn -q -B -ntp --fail-at-end spotless:check "-DspotlessFiles=.*/($files)"
}

# NullAway's result for a file also depends on others, which only a build without a revision finds.
build_with_linters() { # [revision]
  build --lint "-Dlint.excluded=.*/(?!$(java_files_to_check compiler_settings "$@"))[^/]*"
}
