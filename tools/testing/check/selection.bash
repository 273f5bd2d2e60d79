# Which suites exist, and which of them a change calls for. Reads suites.tsv.
# shellcheck shell=bash disable=SC2013 # the loops read words

mapfile -t test_roots < <(compgen -G "*/src/test/java" || true; compgen -G "*/*/src/test/java")

suite_rows() { grep -v '^#' tools/testing/check/suites.tsv; }
suite_names() { suite_rows | cut -f 1 | grep -vxF '*'; }
# The others only repeat what these do once.
distinct_suites() { suite_rows | awk -F '\t' '$2 != "-" { print $1 }'; }
# The suite itself or its parts "SUITE.PART", and what it shares with another one. Fails if there is no such suite.
parts_of() {
  suite_names | awk -v suite="$1" '$0 == suite || index($0, suite ".") == 1' | grep . || return
  [[ $1 != kernel-storage && $1 != kernel-guests ]] || echo kernel-zfs
}
function_of() { echo "suite_${1//[-.]/_}"; } # suite

# The Java tests with a tag, one file a line.
tagged_sources() { # tag
  grep -rlE --include='*.java' "@Tag\(Suite\.$(tr a-z- A-Z_ <<<"$1")\)" -- "${test_roots[@]}" || true
}

# The test classes of the gate that contain a pattern. A tag at the start of a line is that of the whole class.
untagged_sources() { grep -rlE --include='*Test.java' "$1" -- "${test_roots[@]}" | xargs -r grep -L '^@Tag('; }

# The shell code that a suite runs: its function, the functions of suites.bash that it calls, and its scripts.
code_of() { # suite
  local code name script
  code=$(declare -f "$(function_of "$1")")
  for name in $(sed -n '/^suite_/d; s/^\([a-z_]*\)() .*/\1/p' tools/testing/check/suites.bash | tac); do # callers come last
    ! grep -qw "$name" <<<"$code" || code+=$'\n'$(declare -f "$name")
  done
  echo "$code"
  for script in $(grep -oE 'bin/test-[a-z-]+' <<<"$code" | sort -u); do
    echo "$script"
    [ ! -e "$script" ] || with_sourced_files "$script"
  done
}

with_sourced_files() { # script
  local file
  cat "$1"
  # shellcheck disable=SC2016 # it searches for the text "$root"
  while read -r file; do with_sourced_files "$file"; done < <(sed -n 's|^ *source "$root/\(dist/src/test/[^"]*\)".*|\1|p' "$1")
}

tests_selected_by() { # a suite's code
  local tag
  for tag in $(grep -oE '\btagged(_tests|_sources)? [a-z-]+' <<<"$1" | cut -d ' ' -f 2); do tagged_sources "$tag"; done
}

list_suites() { # names; none for all
  local name minutes round lane subject paths
  local -A total=()
  printf '%-24s %7s %5s  %-7s  %s\n' SUITE MINUTES SOAK LANE 'SUBJECT, AND THE PATHS THAT IT COVERS'
  while IFS=$'\t' read -r name minutes round lane subject paths; do
    if [ $# = 0 ] || [[ " $* " == *" $name "* ]]; then
      printf '%-24s %7s %5s  %-7s  %s\n' "$name" "$minutes" "$round" "$lane" "$subject"
      [ -z "$paths" ] || fold -s -w 100 <<<"$paths" | sed 's/ $//; s/^/                                                   /'
      total[$lane]=$((${total[$lane]:-0} + ${minutes/-/0}))
    fi
  done < <(suite_rows)
  echo "The lanes run at the same time: lab ${total[lab]:-0}, host ${total[host]:-0} and machine ${total[machine]:-0} minutes; then ${total[alone]:-0} alone."
  echo "SOAK is the length of a round in --soak; a suite without MINUTES runs only there, or by name."
  echo "MODULE:PACKAGE is a Java package of that module, MODULE:. its top package alone. A suite also covers its own tests."
}

base_revision() { # [revision]
  if [ $# = 1 ]; then
    git rev-parse --quiet --verify "$1^{commit}" 2>/dev/null
  else
    local main
    for main in origin/HEAD main HEAD; do
      ! git merge-base HEAD $main 2>/dev/null || return 0
    done
    return 1
  fi
}

covered_paths() { # suite
  local path module
  for path in $(suite_rows | awk -F '\t' -v suite="$1" '$1 == suite || $1 == "*" { print $6 }'); do
    if [[ $path == *:* ]]; then
      module=${path%:*}
      path=$module/src/main/java/org/quorate/${module/laboratory/lab}/${path#*:}
      if [ -d "tools/$module" ]; then path=tools/$path; else path=modules/$path; fi
      [[ $path != */. ]] || path=":(glob)${path%.}*"
    fi
    echo "$path"
  done
}

# A suite's tests, and the classes in their directories that they name.
test_paths() { # suite
  local sources
  mapfile -t sources < <(tests_selected_by "$(code_of "$1")")
  [ ${#sources[@]} != 0 ] || return 0
  printf '%s\n' "${sources[@]}"
  grep -HoE '\b[A-Z][a-z][A-Za-z0-9]*' "${sources[@]}" | sed 's#[^/]*:\(.*\)#\1.java#' | sort -u |
    while read -r file; do [ ! -e "$file" ] || echo "$file"; done
}

suites_changed_since() { # revision
  local name paths
  for name in $(distinct_suites); do
    mapfile -t paths < <(covered_paths "$name"; test_paths "$name")
    if [ -n "$(git diff --name-only --no-renames "$1" -- "${paths[@]}"; git ls-files --others --exclude-standard -- "${paths[@]}")" ]; then
      echo "$name"
    fi
  done
}
