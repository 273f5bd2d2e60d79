# The linters. With a revision as their argument, they leave out the files that have not changed since.
# shellcheck shell=bash

all_java_files='[^/]*\.java'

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
  echo "$all_java_files"
}

check_formatting() { # [revision]
  local files
  files=$(java_files_to_check formatter_settings "$@")
  [ "$files" = none ] || mvn -q -B -ntp --fail-at-end spotless:check "-DspotlessFiles=.*/($files)"
}

# Reads file names, and prints a regular expression for the paths of all other files, or "none" if that is too long for
# one argument. Error Prone's expressions have no lookahead, so it lists each point at which a name can first differ.
other_files() {
  awk '{
    for (i = 1; i <= length($0); i++) {
      prefix = substr($0, 1, i - 1)
      if (!(prefix in following)) prefixes[++count] = prefix
      if (!index(following[prefix], c = substr($0, i, 1))) following[prefix] = c == "-" ? following[prefix] c : c following[prefix]
    }
  }
  END {
    for (i = 1; i <= count; i++) others = others (i > 1 ? "|" : "") prefixes[i] "[^/" following[prefixes[i]] "]"
    gsub(/\./, "\\.", others)
    print length(others) < 100000 ? ".*/(" others ")[^/]*" : "none"
  }'
}

# NullAway's result for a file also depends on others, which only a build without a revision finds.
build_with_linters() { # [revision]
  local files excluded=none
  files=$(java_files_to_check compiler_settings "$@")
  [ "$files" = "$all_java_files" ] || excluded=$(tr '|' '\n' <<<"$files" | other_files)
  build --lint "-Dlint.excluded=$excluded"
}
