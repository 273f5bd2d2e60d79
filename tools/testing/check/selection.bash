# Which suites exist, and which of them a change calls for. Reads suites.tsv.
# shellcheck shell=bash

mapfile -t test_roots < <(compgen -G "*/src/test/java" || true; compgen -G "*/*/src/test/java")

suite_rows() { grep -v '^#' tools/testing/check/suites.tsv; }
suite_names() { suite_rows | cut -f 1 | grep -vxF '*'; }
# The others only repeat what these do once.
distinct_suites() { suite_rows | awk -F '\t' '$2 != "-" { print $1 }'; }
is_suite() { suite_names | grep -xF -- "$1" >/dev/null; }

# The Java tests with a tag, one file a line.
tagged_sources() { # tag
  grep -rlE --include='*.java' "@Tag\(Suite\.$(tr a-z- A-Z_ <<<"$1")\)" -- "${test_roots[@]}" || true
}

list_suites() { # names; none for all
  local name minutes round subject paths total=0
  printf '%-17s %7s %5s  %s\n' SUITE MINUTES SOAK 'SUBJECT, AND THE PATHS THAT IT COVERS'
  while IFS=$'\t' read -r name minutes round subject paths; do
    if [ $# = 0 ] || [[ " $* " == *" $name "* ]]; then
      printf '%-17s %7s %5s  %s\n' "$name" "$minutes" "$round" "$subject"
      [ -z "$paths" ] || fold -s -w 100 <<<"$paths" | sed 's/ $//; s/^/                                   /'
      total=$((total + ${minutes/-/0}))
    fi
  done < <(suite_rows)
  echo "Together $total minutes. SOAK is the length of a round in --soak; a suite without MINUTES runs only there, or by name."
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
  for path in $(suite_rows | awk -F '\t' -v suite="$1" '$1 == suite || $1 == "*" { print $5 }'); do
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
  mapfile -t sources < <(tagged_sources "$1")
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
