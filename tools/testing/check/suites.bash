# The steps of each suite in suites.tsv; the file "steps" defines before, reads, script and classes.
# A step's name must not depend on the seed or the soak.
# shellcheck shell=bash
: "${seed?}" "${soak:?}"

prepare() { # sets of packages
  before bin/install-packages build console "$@"
  before build
  [[ " $* " != *" lab "* ]] || before ./lab fetch # the tests' own hosts have no network to the outside
}
prepare_package() {
  prepare installation "$@"
  before ./package
}
prepare_containers() {
  prepare lab containers
  before bin/container-template debian
}

usual_or_soak() { if [ "$soak" = no ]; then echo "$1"; else echo "$2"; fi; }

test_selected() { test_classes "${selected:?}" "$@"; } # Maven options
tagged_as() { classes "$1" "$(tagged_sources "$2")" test_selected -Dsuite="$2" "${@:3}"; } # label, tag, Maven options
tagged() { tagged_as '' "$@"; } # tag, Maven options

# Containers need cgroups and a network of their own.
on_own_host() { QUORATE_OWN_CGROUPS=1 test_selected -Djvm="$PWD/tools/laboratory/src/test/own-host/bin/java" "$@"; }
tagged_on_own_host() { classes '' "$(tagged_sources "$1")" on_own_host -Dsuite="$1"; } # tag

with_ceph() { test_selected -Djvm="$PWD/modules/storage/src/test/with-ceph/bin/java" "$@"; }

class_names() { sed 's#.*/src/test/java/##; s/\.java$//; s#/#.#g'; }

rebuild_with_linters() {
  rm -rf target/check.prepared # if it fails, the next step must build again
  build_with_linters
}

# The next five suites are the gate and the slow tests, divided into units.
suite_linters() {
  reads everything
  before bin/install-packages build console scripts manual
  script "Error Prone and NullAway" rebuild_with_linters
  script "Java formatting" check_formatting
  script "ESLint, types and unit tests of the console" bin/check-console
  script shellcheck bin/check-scripts
}

# One JVM at a time, so that each class can be measured.
unit_classes() { classes '' "$1" in_memory test_selected -Dtest.jvms=1 "${@:2}"; } # sources, Maven options
document_tests() { untagged_sources '\.md"|\bDocuments\b'; }

suite_unit() {
  prepare unit
  unit_classes "$(untagged_sources . | grep -vxFf <(document_tests))"
}

suite_documents() {
  reads everything
  prepare unit manual
  unit_classes "$(document_tests)"
  script "the console's unit tests" bin/check-console --tests
  script "the manual's site and links" bin/check-manual
}

suite_slow() {
  prepare unit
  unit_classes "$(tagged_sources slow)" -Dsuite=slow
}

suite_demo() {
  prepare lab
  tagged gate
}

smoke_tests() { tagged_sources smoke | grep -E "$@"; } # options of grep

suite_smoke_lab() {
  prepare lab containers monitoring
  classes '' "$(smoke_tests ^tools/laboratory/)" test_selected -Dsuite=smoke
  script "a first day in the console" bin/test-console first-day
}

suite_smoke_host() {
  prepare lab containers firewall disks ceph
  classes '' "$(smoke_tests -v '^(tools/laboratory|modules/(ceph|host))/')" on_own_host -Dsuite=smoke
  classes '' "$(smoke_tests ^modules/host/)" test_selected -Dsuite=smoke
  classes '' "$(smoke_tests ^modules/ceph/)" with_ceph -Dsuite=smoke
  script "updates with this host's apt" apt_verdicts
}
apt_verdicts() { bin/test-verdicts "$(sed -n 's/^VERSION_ID="\(.*\)"/\1/p' /etc/os-release)" AptVerdictTest; }

suite_clusterfs() {
  prepare lab
  tagged clusterfs
}

suite_cluster() {
  prepare lab
  tagged cluster
  script "three faults of the nemesis" ./lab nemesis cluster --seed 1 --rounds 3 --faults pause-clusterfs,hung-disk,clock-back
}

suite_nemesis() {
  local nemesis=(./lab nemesis cluster --seed "${seed:-1}")
  prepare lab
  script "the nemesis on three nodes" "${nemesis[@]}" --minutes 8
  script "the nemesis without fence devices" "${nemesis[@]}" --minutes 6 --no-fence-devices
  script "the nemesis on two nodes with a QDevice" "${nemesis[@]}" --minutes 8 --qdevice --no-fence-devices
}

suite_ha() {
  prepare lab
  tagged ha
}

suite_fence_devices() {
  prepare fence-devices
  tagged fence-devices
}

suite_verdicts() {
  prepare verdicts installation
  reads "$(tagged_sources verdicts | class_names)"
  script "guards against the programs of Debian 12" bin/test-verdicts 12 # also some tests of other suites
  script "guards against the programs of Debian 13" bin/test-verdicts 13
}

suite_firewall_host() {
  prepare lab firewall # without br_netfilter, the differential test boots the lab's kernel
  tagged firewall
}

suite_firewall_kernel() {
  prepare lab firewall
  tagged firewall-kernel
}

suite_firewall_lab() {
  prepare lab containers firewall
  tagged firewall-lab
}

suite_access() {
  prepare lab containers
  tagged access
}

# Guests migrate between Debian 12 and 13, so what depends on QEMU's version is tested with both.
with_other_qemu() {
  local qemu
  qemu=$(bin/fetch-qemu)
  "$qemu" --version | sed -n 1p
  test_selected -Dsuite='guests | other-qemu' -Dqemu="$qemu"
}
other_qemu_tests() {
  tagged_sources other-qemu
  printf '%s\n' modules/ha/src/test/java/org/quorate/ha/hold/vm/VmHoldTest.java \
    modules/vm/src/test/java/org/quorate/vm/{lifecycle/RunningGuest,launch/PublishedConfigs}Test.java \
    modules/migration/src/test/java/org/quorate/migration/replication/source/{MirroredReplica,MigratedBitmaps}Test.java
}
suite_guests() {
  prepare lab
  before bin/udev-guest
  tagged guests -DexcludedGroups=other-qemu
  classes "with the other release's QEMU" "$(other_qemu_tests)" with_other_qemu
  script "guests' network under ifupdown2" bin/test-guest-network "$(tagged_sources guest-network | class_names)"
}

suite_containers_host() {
  prepare_containers
  tagged_on_own_host containers
}

suite_containers_lab() {
  prepare_containers
  tagged containers-lab
  tagged_as "with one round" container-failover -Dlab.rounds=1
}

suite_containers_kernel() {
  local names
  mapfile -t names < <(tagged_sources kernel-containers | class_names)
  prepare_containers
  script "containers under cgroup v2, AppArmor and systemd" bin/test-container-kernel "${names[@]}"
}

suite_container_power() {
  prepare lab containers
  tagged container-power
}

suite_container_network() {
  prepare lab containers
  tagged container-network
}

suite_impairments() {
  prepare lab containers
  tagged impairments
}

suite_validation() {
  prepare lab
  tagged validation
}

suite_recovery() {
  prepare lab containers ceph
  tagged recovery
}

suite_migration() {
  prepare lab
  tagged migration
}

suite_storage_host() {
  prepare lab
  tagged storage
}

suite_storage_lab() {
  prepare lab
  tagged storage-lab
}

suite_datastore_host() {
  prepare lab containers datastore
  tagged_on_own_host datastore
}

suite_datastore_lab() {
  prepare lab containers datastore debian-guests
  before bin/debian-guest
  before bin/guestfs-appliance
  tagged datastore-lab
}

suite_datastore_model() {
  prepare lab
  script "random sequences with datastores" bin/test-storage-model --datastore dir "${seed:-1001}" "$(usual_or_soak 200 50)"
  model_kill_points dir 10 'datastore-.*'
}

suite_datastore_kernel() {
  local type
  prepare lab
  for type in lvm lvmthin zfs; do
    script "a random sequence with datastores on $type" bin/test-storage-model --datastore "$type" "${seed:-1}" 1
  done
}

suite_storage_model() {
  prepare lab
  script "random sequences on directories" bin/test-storage-model dir "${seed:-1001}" "$(usual_or_soak 200 50)"
  script "two administrators on directories" bin/test-storage-model --administrators dir "${seed:-1}" 60
  script "two administrators on containers" bin/test-storage-model --administrators containers "${seed:-1}" 20
  script "kill points on directories" bin/test-storage-model --kill-points dir "${seed:-1}" 20
}

model_kill_points() { # storage type, stride, operations
  script "kill points on $1" bin/test-storage-model --kill-points "$1" "${seed:-1}" "$2" \
    -Dquorate.model.operations="${3:-move-running|resume|snapshot-running|node-poweroff(-shared)?}"
}

suite_rbd_model() {
  prepare lab ceph
  script "random sequences on RBD" bin/test-storage-model rbd "${seed:-1}" "$(usual_or_soak 4 20)"
  script "random sequences with datastores on RBD" bin/test-storage-model --datastore rbd "${seed:-1}" "$(usual_or_soak 2 10)"
  model_kill_points rbd 15
}

model_sequences() { # storage types
  local type
  for type in "$@"; do
    script "a random sequence on $type" bin/test-storage-model "$type" "${seed:-1}" 1
    case $type in
      lvmthin) model_kill_points "$type" 30 ;;
      zfs) model_kill_points "$type" 5 snapshot-running ;; # each point takes minutes under emulation
    esac
  done
}
suite_kernel_model() {
  prepare lab
  model_sequences lvmthin
}
suite_kernel_model_others() {
  prepare lab
  model_sequences lvm zfs
}

suite_kernel_storage_user_mode() {
  local names
  mapfile -t names < <(tagged_sources kernel-storage | class_names)
  prepare lab
  script "the storage contract and containers' volumes on LVM, NFS and CIFS; iSCSI" bin/test-storages \
    org.quorate.storage.{StorageContractTest,block.LvmStorageTest} "${names[@]}"
  script "SCSI reservations on an iSCSI server" bin/test-reservations
  script "shared LVM from two kernels" bin/test-storages --shared-lvm "$(tagged_sources shared-lvm | class_names)"
}

suite_kernel_guests_user_mode() {
  local names
  mapfile -t names < <(tagged_sources kernel-guests | class_names)
  prepare lab
  script "guests, backups and replicas on LVM and NFS" bin/test-storages "${names[@]}"
}

suite_kernel_zfs() {
  local names
  mapfile -t names < <({ tagged_sources kernel-storage; tagged_sources kernel-guests; } | class_names)
  prepare lab
  script "the cases on ZFS" bin/test-storages --zfs org.quorate.storage.StorageContractTest "${names[@]}"
}

suite_remote_storages_host() {
  prepare lab containers
  tagged_on_own_host remote-storages
}

suite_remote_storages_user_mode() {
  prepare lab containers ceph
  script "two clusters on LVM, thin LVM and NFS" bin/test-storages "$(tagged_sources remote-storages | class_names)"
  script "two clusters on RBD" bin/test-storages --krbd "$(tagged_sources remote-storages | class_names)"
}

suite_remote_storages_zfs() {
  prepare lab containers
  script "two clusters on ZFS" bin/test-remote-zfs
}

suite_disk_moves() {
  prepare lab
  tagged disk-moves
}

suite_debian_guests() {
  prepare lab containers debian-guests
  before bin/debian-guest
  before bin/guide-template
  tagged debian-guests
}

suite_rbd_host() {
  prepare lab ceph
  classes "on RBD" modules/storage/src/test/java/org/quorate/storage/StorageContractTest.java with_ceph
  classes '' "$(tagged_sources rbd)" with_ceph -Dsuite=rbd
}

suite_rbd_kernel() {
  prepare lab ceph
  script "containers' volumes on the kernel's RBD client" bin/test-storages --krbd "$(tagged_sources krbd | class_names)"
}

suite_ceph_lab() {
  prepare lab ceph
  tagged ceph
}

suite_ceph_kernel() {
  prepare lab ceph
  script "an OSD on a real disk" bin/test-osd
}

# The soak swaps the kinds of fencing between the two clusters, and has a longer outage.
outages_with() { # fencing, the soak's, Maven options
  prepare lab containers
  tagged outages -Dlab.fencing="$(usual_or_soak "$1" "$2")" -Dlab.outages="$(usual_or_soak 15,100 15,600)" "${@:3}"
}
suite_outages() { outages_with DEVICES NONE; }
suite_outages_qdevice() { outages_with NONE DEVICES -Dlab.qdevice=true; }

suite_witness() {
  prepare lab
  tagged witness
}

suite_sites() {
  prepare lab ceph
  tagged sites
}

suite_remote() {
  prepare lab containers boot-disk
  tagged remote
}

suite_guest_operations() {
  prepare lab containers
  classes '' "$(tagged_sources guest-operations)" test_selected -Dsuite=guest-operations -Djvm="$PWD/tools/laboratory/src/test/own-host/bin/java"
}

suite_console_host() {
  prepare
  script "the console on a mock server" bin/test-console-pages
}

suite_console_lab() {
  prepare lab ceph
  script "the console on real nodes" bin/test-console
}

suite_console_kernel() {
  prepare_package
  script "disks and Ceph in the console" bin/test-console-disks
}

suite_clients() {
  prepare_package lab containers
  script "clients of the REST API" bin/test-clients
  tagged clients
}

suite_package_lab() {
  prepare_package
  script "installation on three hosts" bin/test-installation
}

suite_package_alone() {
  prepare_package
  script "a second build gives the same packages" bin/test-reproducible
}

suite_monitoring() {
  prepare lab monitoring
  tagged monitoring
}

suite_update() {
  prepare_package lab monitoring containers
  script "a rolling update of three hosts" bin/test-update
}

suite_hosts() {
  prepare_package lab
  script "failover on three virtual servers" bin/test-servers
}

suite_watchdogs() {
  prepare_package lab disks
  tagged hosts
  script "real watchdogs" bin/test-watchdog
}

suite_beside() {
  prepare_package
  script "quorate-ha on mock Proxmox VE hosts" bin/test-beside
}

simulate() { # simulator, runs, further options
  script "the $1 simulator${3:+ with ${*:3}}" ./quorate simulate "$1" --seeds "$2" --from "${seed:-1000000}" "${@:3}" # the gate's seeds begin at 1
}

# The gate runs these with the fixed seed.
suite_seeds_properties() {
  prepare unit
  unit_classes "$(untagged_sources 'Seeds\.(ofRun|repetitions)|@Property\b')"
}

suite_seeds_simulators() {
  prepare unit
  simulate ha "$(usual_or_soak 1000 20000)"
  simulate ha "$(usual_or_soak 3 40)" --nodes 32
  simulate ha "$(usual_or_soak 200 2000)" --impairments
  simulate cluster "$(usual_or_soak 500 3000)"
  simulate update "$(usual_or_soak 1000 20000)"
}

suite_seeds_clusterfs() {
  prepare
  simulate clusterfs "$(usual_or_soak 1000 20000)"
  simulate clusterfs "$(usual_or_soak 2 20)" --nodes 32
}

suite_epoch_model() {
  script "searches in the Spin model of the epochs" bin/test-epoch-model "--$(usual_or_soak usual soak)"
}
