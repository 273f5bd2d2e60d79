# Steps for what both packages contain and declare. Source it after hosts.bash.
# shellcheck shell=bash disable=SC2317
: "${package:?}" "${work:?}"
readonly ha_package=${package%/*}/quorate-ha_${package##*/quorate_}
independent+=(packages_list_their_components_with_licences packages_declare_what_their_runtime_needs)

packages_are_unpacked() {
  dpkg-deb -x "$package" "$work/quorate"
  dpkg-deb -x "$ha_package" "$work/quorate-ha"
}

has_licence_text() { [ -n "$(find "$1" -iname '*licen[cs]e*' -type f -size +200c)" ] || { echo "no licence in $1"; return 1; }; }

packages_list_their_components_with_licences() {
  local name documents bill home file entry library
  for name in quorate quorate-ha; do
    documents=$work/$name/usr/share/doc/$name bill=$work/$name/usr/share/doc/$name/sbom.cdx.json home=$work/$name/usr/lib/quorate
    jq -e --arg name $name --arg version "$(dpkg-deb -f "$package" Version)" \
      '.bomFormat == "CycloneDX" and .metadata.component.name == $name and .metadata.component.version == $version' "$bill"
    jq -e 'all(.components[]; .version != "" and (.licenses | length > 0))' "$bill"
    for file in "$home"/lib/*.jar; do
      entry=$(jq -ce --arg sum "$(sha256sum <"$file" | cut -d ' ' -f 1)" '.components[] | select(.hashes[0].content == $sum)' "$bill") ||
        { echo "no entry for $file"; return 1; }
      [[ $entry == *'"group":"org.quorate"'* ]] || has_licence_text "$documents/third-party/java/$(basename "$file" .jar)"
    done
    while read -r library; do
      has_licence_text "$documents/third-party/java/$library.LICENSE"
    done < <(jq -r '.components[] | select(.purl | startswith("pkg:maven/")) | "\(.name)/\(.components[]?.name)"' "$bill")
    [ ! -e "$home/lib/handlebars.jar" ] || grep -F pkg:maven/org.antlr/antlr4-runtime@ "$bill"
    "$home/jdk/bin/java" --version | grep -F "(build $(jq -er '.components[] | select(.name == "openjdk").version' "$bill"))"
    has_licence_text "$documents/third-party/runtime/java.base"
    has_licence_text "$documents/third-party/manual"
    jq -e '.components[] | select(.name == "mkdocs-material") | ["lunr", "rxjs"] - [.components[].name] == []' "$bill"
    [ -s "$documents/html/index.html" ]
    unzip -p "$home/lib/web.jar" console/licences.txt | grep -E '^[@a-z][a-z0-9/_.-]* [0-9]+\.[0-9]+\.[0-9]+$' | sort >"$work/bundled"
    grep '^svelte ' "$work/bundled"
    jq -r '.components[] | select(.purl | startswith("pkg:npm/")) | "\(.name) \(.version)"' "$bill" | sort | diff "$work/bundled" -
    while read -r library _; do has_licence_text "$documents/third-party/javascript/$library"; done <"$work/bundled"
  done
}

in_release() { # release, command: there, /mnt is this test's directory
  # shellcheck disable=SC2016
  unshare --mount sh -ec 'mount --bind "$1" "$0/mnt"; mount -t proc proc "$0/proc"; shift; exec chroot "$0" "$@"' \
    "$(system_of "$1")" "$work" "${@:2}"
}
runtime_runs_on() { in_release "$1" /mnt/quorate/usr/lib/quorate/jdk/bin/java -XX:-UsePerfData -version; } # release
apt_accepts_on() { in_release "$1" apt-get --simulate install /mnt/quorate.deb; }                          # release

packages_declare_what_their_runtime_needs() {
  [ -z "$(find "$work"/quorate{,-ha} -name '*.debuginfo')" ]
  diff -r "$work"/quorate{,-ha}/usr/lib/quorate/jdk
  [ "$(dpkg-deb -f "$package" Depends | sed 's/, systemd.*//')" = "$(dpkg-deb -f "$ha_package" Depends | sed 's/, systemd.*//')" ]
  cp "$package" "$work/quorate.deb"
  runtime_runs_on trixie
  apt_accepts_on trixie
  if runtime_runs_on bookworm; then
    apt_accepts_on bookworm
    is_for_debian_12 "$package"
  else
    ! apt_accepts_on bookworm 2>&1 | tee "$work/words" || return 1
    grep -q 'Depends: libc6' "$work/words"
    ! is_for_debian_12 "$package"
  fi
}
