# The stages of each suite in suites.tsv. An emulated machine uses one core, so one other stage may run beside it.
# shellcheck shell=bash
: "${test_roots:?}" "${seed?}"

prepared() { # sets of packages
  bin/install-packages build console "$@"
  build
  [[ " $* " != *" lab "* ]] || ./lab fetch # the tests' own hosts have no network to the outside
}
prepare() { essential_stage "Debian packages and build" prepared "$@"; }
prepare_package() {
  prepare installation "$@"
  essential_stage "Debian package of Quorate" ./package
}

prepare_containers() {
  prepare lab containers
  stage "a Debian template" bin/container-template debian # the tests' own hosts have no network to the outside
}

usual_or_soak() { if [ "${soak:?}" = no ]; then echo "$1"; else echo "$2"; fi; }

tagged() { stage "tests tagged $1" tagged_tests "$1"; }

# The gate has these too. They are a suite so that a change of a document repeats nothing else.
document_tests() { test_classes "$(untagged_sources '\.md"|\bDocuments\b')"; }
suite_documents() {
  prepare unit
  stage "the tests that read documents" document_tests
  stage "the console's tests that read documents" bin/check-console --tests
  stage "manual: site and links" bin/check-manual
}

suite_clusterfs() {
  prepare lab
  tagged clusterfs
}

suite_cluster() {
  prepare lab
  tagged cluster
  stage "three faults of the nemesis" ./lab nemesis cluster --seed 1 --rounds 3 --faults pause-clusterfs,hung-disk,clock-back
}

suite_nemesis() {
  local nemesis=(./lab nemesis cluster --seed "${seed:-1}")
  prepare lab
  stage "the nemesis on three nodes" "${nemesis[@]}" --minutes 8
  stage "the nemesis without fence devices" "${nemesis[@]}" --minutes 6 --no-fence-devices
  stage "the nemesis on two nodes with a QDevice" "${nemesis[@]}" --minutes 8 --qdevice --no-fence-devices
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
  stage "guards against the real programs of Debian 12 and 13" bin/test-verdicts # the tests tagged verdicts, and some others
}

suite_firewall_host() {
  prepare lab firewall # without br_netfilter, the differential test boots the lab's kernel
  if [ "$soak" = no ]; then
    tagged firewall
  else
    stage "generated rules and packets" test_classes "$(tagged_sources firewall | grep /differential/)" -Dsuite=firewall
  fi
}

suite_firewall_kernel() {
  prepare lab firewall
  stage "generated rules and packets in bin/in-machine" tagged_tests firewall-kernel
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
  local qemu sources
  qemu=$(bin/fetch-qemu)
  "$qemu" --version | sed -n 1p
  sources=$(tagged_sources other-qemu; ls modules/guest/src/test/java/org/quorate/guest/{lifecycle/RunningGuest,launch/PublishedConfigs,replication/source/MirroredReplica,replication/source/MigratedBitmaps}Test.java modules/ha/src/test/java/org/quorate/ha/hold/vm/VmHoldTest.java)
  test_classes "$sources" -Dsuite='guests | other-qemu' -Dqemu="$qemu"
}
suite_guests() {
  prepare lab
  stage "a Debian guest" bin/udev-guest # the tests' own hosts have no network to the outside
  stage "tests tagged guests" tagged_tests guests -DexcludedGroups=other-qemu
  stage "with the QEMU of the other Debian release" with_other_qemu
  stage "guests' network under ifupdown2" bin/test-guest-network "$(tagged_sources guest-network | class_names)"
}

suite_containers_host() {
  prepare_containers
  QUORATE_OWN_CGROUPS=1 stage "tests tagged containers" tagged_tests containers -Djvm="$PWD/tools/laboratory/src/test/own-host/bin/java"
}

suite_containers_lab() {
  prepare_containers
  tagged containers-lab
  stage "failover after a power cut and after a partition" tagged_tests container-failover -Dlab.rounds=1
}

suite_containers_kernel() {
  local classes
  mapfile -t classes < <(tagged_sources kernel-containers | class_names)
  prepare_containers
  stage "containers under cgroup v2, AppArmor and systemd" bin/test-container-kernel "${classes[@]}"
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

suite_recovery() {
  prepare lab containers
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
  QUORATE_OWN_CGROUPS=1 stage "tests tagged datastore" tagged_tests datastore -Djvm="$PWD/tools/laboratory/src/test/own-host/bin/java"
}

suite_datastore_lab() {
  prepare lab containers datastore debian-guests
  stage "a Debian cloud image" bin/debian-guest # the tests' own hosts have no network to the outside
  stage "libguestfs's appliance" bin/guestfs-appliance
  tagged datastore-lab
}

suite_datastore_model() {
  prepare lab
  stage "random sequences with datastores" bin/test-storage-model --datastore dir "${seed:-1001}" "$(usual_or_soak 200 50)"
  model_kill_points dir 10 'datastore-.*'
}

suite_datastore_kernel() {
  local type
  prepare lab
  for type in lvm lvmthin zfs; do
    stage "a random sequence with datastores on $type" bin/test-storage-model --datastore "$type" "${seed:-1}" 1
  done
}

suite_storage_model() {
  prepare lab
  stage "random sequences on directories" bin/test-storage-model dir "${seed:-1001}" "$(usual_or_soak 200 50)"
  stage "kill points on directories" bin/test-storage-model --kill-points dir "${seed:-1}" 20
}

model_kill_points() { # storage type, stride, operations
  stage "kill points on $1" bin/test-storage-model --kill-points "$1" "${seed:-1}" "$2" \
    -Dquorate.model.operations="${3:-move-running|resume|snapshot-running|node-poweroff(-shared)?}"
}

suite_rbd_model() {
  prepare lab ceph
  stage "random sequences on RBD" bin/test-storage-model rbd "${seed:-1}" "$(usual_or_soak 4 20)"
  stage "random sequences with datastores on RBD" bin/test-storage-model --datastore rbd "${seed:-1}" "$(usual_or_soak 2 10)"
  model_kill_points rbd 15
}

model_sequences() { # storage types
  local type
  for type in "$@"; do
    stage "a random sequence on $type" bin/test-storage-model "$type" "${seed:-1}" 1
    case $type in
      lvmthin) model_kill_points "$type" 30 ;;
      zfs) model_kill_points "$type" 5 snapshot-running ;; # each point takes minutes under emulation
    esac
  done
}
suite_kernel_model() {
  prepare lab
  beside model_sequences zfs
  model_sequences lvm lvmthin
  wait_for_others
}

class_names() {
  sed 's#.*/src/test/java/##; s/\.java$//; s#/#.#g'
}

suite_kernel_storage_user_mode() {
  local classes
  mapfile -t classes < <(tagged_sources kernel-storage | class_names)
  prepare lab
  beside stage "the storage contract and containers' volumes on LVM, NFS and CIFS; iSCSI" bin/test-storages \
    org.quorate.storage.{StorageContractTest,block.LvmStorageTest} "${classes[@]}"
  stage "SCSI reservations on an iSCSI server" bin/test-reservations
  wait_for_others
  stage "shared LVM from two kernels" bin/test-storages --shared-lvm "$(tagged_sources shared-lvm | class_names)"
}

suite_kernel_guests_user_mode() {
  local classes
  mapfile -t classes < <(tagged_sources kernel-guests | class_names)
  prepare lab
  stage "guests, backups and replicas on LVM and NFS" bin/test-storages "${classes[@]}"
}

suite_kernel_zfs() {
  local classes
  mapfile -t classes < <({ tagged_sources kernel-storage; tagged_sources kernel-guests; } | class_names)
  prepare lab
  stage "the cases on ZFS" bin/test-storages --zfs org.quorate.storage.StorageContractTest "${classes[@]}"
}

suite_remote_storages_host() {
  prepare lab containers
  QUORATE_OWN_CGROUPS=1 stage "two clusters on btrfs" tagged_tests remote-storages -Djvm="$PWD/tools/laboratory/src/test/own-host/bin/java"
}

suite_remote_storages_user_mode() {
  prepare lab containers ceph
  stage "two clusters on LVM, thin LVM and NFS" bin/test-storages "$(tagged_sources remote-storages | class_names)"
  stage "two clusters on RBD" bin/test-storages --krbd "$(tagged_sources remote-storages | class_names)"
}

suite_remote_storages_zfs() {
  prepare lab containers
  stage "two clusters on ZFS" bin/test-storages --zfs "$(tagged_sources remote-storages | class_names)"
}

suite_disk_moves() {
  prepare lab
  tagged disk-moves
}

suite_debian_guests() {
  prepare lab containers debian-guests
  stage "a Debian cloud image" bin/debian-guest # the tests' own hosts have no network to the outside
  stage "the template of the container guide" bin/guide-template
  tagged debian-guests
}

suite_rbd_host() {
  prepare lab ceph
  stage "the storage contract on a real RBD pool" test_classes \
    modules/storage/src/test/java/org/quorate/storage/StorageContractTest.java -Djvm="$PWD/modules/storage/src/test/with-ceph/bin/java"
  stage "saved memory on, and destroying of, real Ceph pools" tagged_tests rbd -Djvm="$PWD/modules/storage/src/test/with-ceph/bin/java"
}

suite_rbd_kernel() {
  prepare lab ceph
  stage "containers' volumes on the kernel's RBD client" bin/test-storages --krbd "$(tagged_sources krbd | class_names)"
}

suite_ceph_lab() {
  prepare lab ceph
  tagged ceph
}

suite_ceph_kernel() {
  prepare lab ceph
  stage "an OSD on a real disk" bin/test-osd
}

outages_on() { # cluster, Maven options
  local options=("${@:2}")
  [ "$soak" = no ] || options+=(-Dlab.outages=600 -Dlab.steps=^outage)
  prepare lab containers
  stage "outages on $1" tagged_tests outages "${options[@]}"
}
suite_outages() { outages_on "three nodes"; }
suite_outages_qdevice() { outages_on "two nodes with a QDevice" -Dlab.qdevice=true; }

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

suite_console_host() {
  prepare
  stage "the console on a mock server" bin/test-console-pages
}

suite_console_lab() {
  prepare lab ceph
  stage "the console on real nodes" bin/test-console
}

suite_console_kernel() {
  prepare_package
  stage "disks and Ceph in the console" bin/test-console-disks
}

suite_clients() {
  prepare_package lab containers
  stage "clients of the REST API" bin/test-clients
  tagged clients
}

suite_package_lab() {
  prepare_package
  stage "installation on three hosts" bin/test-installation
}

suite_package_alone() {
  prepare_package
  stage "a second build gives the same packages" bin/test-reproducible
}

suite_monitoring() {
  prepare lab monitoring
  tagged monitoring
}

suite_update() {
  prepare_package lab monitoring
  stage "a rolling update of three hosts" bin/test-update
}

suite_hosts() {
  prepare_package lab
  stage "failover on three virtual servers" bin/test-servers
}

suite_watchdogs() {
  prepare_package lab disks
  tagged hosts
  stage "real watchdogs" bin/test-watchdog
}

suite_beside() {
  prepare_package
  stage "quorate-ha on mock Proxmox VE hosts" bin/test-beside
}

seeded_tests() { test_classes "$(untagged_sources 'Seeds\.(ofRun|repetitions)|@Property\b')" -T 2; }
simulate() { # simulator, runs, further options
  local first=${seed:-1000000} # the gate's runs begin at 1
  stage "$2 runs of the $1 simulator${3:+ with ${*:3}} from seed $first" ./quorate simulate "$1" --seeds "$2" --from "$first" "${@:3}"
}

suite_seeds() {
  prepare unit
  [ -z "$seed" ] || stage "properties and random tests with seed $seed" seeded_tests # the gate has the fixed seed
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
  stage "searches in the Spin model of the epochs" bin/test-epoch-model "--$(usual_or_soak usual soak)"
}
