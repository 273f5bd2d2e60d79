# ./check --soak: rounds of the suites that have repetitions or random input, each round with a fresh seed.
# shellcheck shell=bash

soak_minutes() { suite_rows | awk -F '\t' -v suite="$1" '$1 == suite { print $3 }'; } # of one round; "-" for none
soak_suites() { suite_rows | awk -F '\t' '$3 != "-" { print $1 }'; }

soak_round() { # suite, seed
  local replay="./check --soak 0 --suite $1 --seed $2"
  # shellcheck disable=SC2034
  local soak=yes seed=$2
  new_reports "soak/$1-$2"
  echo "$1 with seed $2; to replay: $replay"
  execute "$1"
  has_passed || replays+=("$replay")
}

# Takes the suites in turn, and leaves out those whose round would not end in time. With no minutes, one round of each.
run_soak() { # minutes, suites
  local end=$((SECONDS + $1 * 60)) once=$(($1 == 0)) suites=("${@:2}") first=${seed:-$((SRANDOM * 1000))}
  local turn rounds=0 left_out=0 suite replays=()
  rm -rf target/check/soak
  # The seed chooses the first suite, so that short soaks do not always run the same ones.
  for ((turn = first / 1000; once ? rounds < ${#suites[@]} : left_out < ${#suites[@]}; turn++)); do
    suite=${suites[turn % ${#suites[@]}]}
    if ((once || SECONDS + $(soak_minutes "$suite") * 60 <= end)); then
      # A round uses fewer than 100,000 consecutive seeds.
      soak_round "$suite" $((once ? first : first + rounds * 100000))
      rounds=$((rounds + 1)) left_out=0
      [ ${#replays[@]} -lt 10 ] || break # something is broken that fails at once
    else
      left_out=$((left_out + 1))
    fi
  done
  [ $rounds != 0 ] || refuse "--soak: no round fits into $1 minutes; ./check --list shows their lengths"
  [ ${#replays[@]} = 0 ] || printf 'To replay a failed round: %s\n' "${replays[@]}"
}
