# The runs that `make soak`, `make simulate` and `make bench` choose from. Each is a target that `make help` does not list.
soaks := chaos failovers maintenance scaling networks patterns advice repeat
simulations := engine laws store backlog fleet coverage
benchmarks := figures compile footprint incidents isolation large patterns replicas wide ycsb
.PHONY: $(soaks) $(simulations:%=simulation-%) $(benchmarks:%=bench-%)

# run_each NAMES,PREFIX: makes those that ONLY names, or all. A run that has parts gets ARGS as its own ONLY.
run_each = $(if $(filter-out $1,$(ONLY)),$(error make $@ has no run named $(filter-out $1,$(ONLY)); ONLY takes some of: $1)) \
	$(MAKE) --no-print-directory --keep-going $(addprefix $2,$(or $(ONLY),$1)) ONLY='$(subst ','\'',$(ARGS))'

chaos:
	@scripts/test/chaos.sh "$(or $(SECONDS),120)" $(SEED)
failovers maintenance:
	@scripts/test/$@.sh "$(or $(ROUNDS),20)"
scaling advice:
	@scripts/test/$@.sh
networks:
	@scripts/test/networks.sh $(ONLY)
patterns:
	@scripts/test/patterns.sh "$(or $(SECONDS),600)" $(ONLY)
repeat:
	@scripts/test/repeat_guide_tests.sh "$(or $(RUNS),200)"

simulation-engine simulation-laws simulation-store:
	@scripts/test/seeds.sh $(@:simulation-%=%) "$(or $(RUNS),50000)" $(SEED)
simulation-backlog:
	@scripts/test/seeds.sh backlog "$(or $(RUNS),5000)" $(SEED)
simulation-fleet:
	@scripts/bench/fleet.sh $(ARGS)
simulation-coverage:
	@scripts/test/simulation_coverage.sh

bench-figures:
	@scripts/bench/bench.sh --rounds 9 --seconds 0.3 --no-callgrind --no-strace --plots docs/images \
		--only get16 --only cached16 --only '*pipe1000' --only casync1024 --only 'threads*[28]' \
		--only 'casync1024_*' --only 'large_*' --only 'everyday_*' --only 'random*' --only 'incr32_no_*' \
		--only tls_get16 --only service --only incr1 --only incr32 --only incr256 --only 'incr*_shards' \
		--only '*_single' --only '*_tag' --only set256_scattered $(ARGS)
bench-compile:
	@scripts/setup/setup.sh bench && bench/run_compile.py $(ARGS)
bench-footprint:
	@scripts/bench/bench.sh footprint
bench-incidents:
	@scripts/bench/incidents.sh $(ARGS)
bench-isolation bench-large bench-patterns bench-replicas bench-wide bench-ycsb:
	@scripts/bench/bench.sh $(@:bench-%=%) $(ARGS)
