# The short names for what people and CI do here; each recipe is one script.
# `make help` lists the targets in this order. A line that begins with ##@ is the heading of a group.
.DEFAULT_GOAL := help
.NOTPARALLEL:
.PHONY: help demo playground test check release-check long laws store backlog docs quick chaos failovers maintenance advice scaling networks patterns repeat fuzz fleet simulation-coverage package compilers platforms servers boost hosts opentelemetry bench bench-compile bench-figures bench-footprint bench-isolation bench-large bench-patterns bench-replicas bench-ycsb format tidy install-deps clean

##@ Start here

demo: ## Start a cluster, use it from C++, break it, and watch the client cope
	@scripts/test/demo.sh

quick: ## Build what you changed and run the tests that would notice, in about two minutes
	@scripts/test/quick.sh

test: ## Make the release build and test it on real servers
	@scripts/test/test.sh

check: ## Everything CI runs: make test, random faults, linters, docs, packaging, costs, other servers, compatibility, sanitizers
	@.ci/run

format: ## Rewrite the C++ sources with clang-format
	@scripts/check/format.sh

##@ Tools

playground: ## Build valkeyxx and run its playground, a cluster with replicas on this machine, until Ctrl-C; PORT=
	@scripts/servers/playground.sh $(PORT)

docs: ## Build the manual as a site in build/site, and check its links
	@scripts/setup/setup.sh docs && /usr/bin/python3 -B scripts/generate/site/build_site.py

tidy: ## Run clang-tidy on what changed
	@scripts/check/tidy.sh

install-deps: ## Install the Debian packages for the demo, the tests, the checks, the manual and the benchmarks
	@scripts/setup/setup.sh demo test check docs bench

clean: ## Remove everything that was built
	rm -rf build

help: ## Show this list
	@sed -n -e 's/^##@ \(.*\)/\1:/p' -e 's/^\([a-z-]*\):.*## \(.*\)/  make \1\t\2/p' $(MAKEFILE_LIST) | expand -t 28

##@ Tests with faults on real servers

chaos: ## Break real servers for two minutes and check every reply; SECONDS=, SEED=
	@scripts/test/chaos.sh "$(or $(SECONDS),120)" $(SEED)

failovers: ## Replace primaries 20 times under load, and check that the writes are linearizable; ROUNDS=
	@scripts/test/failovers.sh "$(or $(ROUNDS),20)"

maintenance: ## Hand over and restart primaries 20 times under load, and check that no write fails or changes its order; ROUNDS=
	@scripts/test/maintenance.sh "$(or $(ROUNDS),20)"

scaling: ## Grow a cluster from three shards to five and back under load and 100,000 shard channels
	@scripts/test/scaling.sh

networks: ## Tour the features and restart servers under load behind HAProxy, twemproxy and an imitation of Kubernetes; ONLY="pods"
	@scripts/test/networks.sh $(ONLY)

patterns: ## Run lock, limiter, consumer and cache under random faults for ten minutes; SECONDS=, ONLY="lock cache"
	@scripts/test/patterns.sh "$(or $(SECONDS),600)" $(ONLY)

advice: ## Break clusters and Sentinel services, follow the steps that doctor prints, and check the data
	@scripts/test/advice.sh

repeat: ## Run the tests of the guide on testing 200 times, eight at a time on a busy machine; RUNS=
	@scripts/test/repeat_guide_tests.sh "$(or $(RUNS),200)"

##@ Simulation, fuzzing and sanitizers

laws: ## Check the four laws in the simulation, with 50,000 seeds from a random start; RUNS=, SEED=
	@scripts/test/seeds.sh laws "$(or $(RUNS),50000)" $(SEED)

store: ## Check in the simulation that confirmed exactly-once writes are linearizable, with 50,000 new seeds; RUNS=, SEED=
	@scripts/test/seeds.sh store "$(or $(RUNS),50000)" $(SEED)

backlog: ## Check in the simulation that thousands of open calls survive a repeated fault with linear work, with 5,000 new seeds; RUNS=, SEED=
	@scripts/test/seeds.sh backlog "$(or $(RUNS),5000)" $(SEED)

fleet: ## Simulate 2,000 clients in five kinds of outage, check their load on the nodes, and draw it
	@scripts/bench/fleet.sh

simulation-coverage: ## Count with gcov how much of the client the simulation runs
	@scripts/test/simulation_coverage.sh

fuzz: ## Run each parser under libFuzzer with sanitizers for a minute; SECONDS=, ONLY="url proxy"
	@scripts/test/fuzz.sh "$(or $(SECONDS),60)" $(ONLY)

long: ## What is too long for CI: both sanitizers on all that they can tell something about, in both protocols
	@scripts/test/long.sh

##@ Other compilers, platforms, servers and libraries

compilers: ## Build the library and examples with each compiler that is installed; ONLY="clang++-16 g++"
	@scripts/test/compilers.sh $(ONLY)

platforms: ## Build for POSIX, macOS, FreeBSD, ARM, musl, Windows, GCC 11 and without TLS, and run what can run here; ONLY="windows"
	@scripts/test/platforms.sh $(ONLY)

servers: ## Run the integration tests on other versions of Valkey and on Redis; ONLY="redis valkey-9", SERVER_DIRS=
	@scripts/servers/servers.sh $(ONLY)

boost: ## Test Asio's requirements with the newest Boost of conda-forge, or with the one in BOOST=
	@scripts/test/boost.sh $(BOOST)

hosts: ## Use the installed library in plugins, beside other headers, and under sanitizers and Valgrind; BOOST=
	@scripts/test/hosts.sh $(BOOST)

opentelemetry: ## Build and test the optional component for OpenTelemetry
	@scripts/test/opentelemetry.sh

##@ Benchmarks

bench: ## Build and run the benchmarks; some of them by make bench ARGS="--only pipe*"
	@scripts/bench/bench.sh $(ARGS)

bench-figures: ## Measure the ratios of docs/guide/performance.md in one run, and draw its plots
	@scripts/bench/bench.sh --rounds 9 --seconds 0.3 --no-callgrind --no-strace --plots docs/images \
		--only get16 --only cached16 --only '*pipe1000' --only casync1024 --only 'threads*[28]' --only 'lanes[12]' \
		--only 'casync1024_*' --only 'large_*' --only 'everyday_*' \
		--only tls_get16 --only service --only incr1 --only incr32 --only incr256 --only 'incr*_shards' \
		--only '*_single' --only '*_tag' --only set256_scattered $(ARGS)

bench-compile: ## Measure what a small program with valkeyxx costs to compile
	@scripts/setup/setup.sh bench && bench/run_compile.py $(ARGS)

bench-footprint: ## Measure the connections, descriptors and memory of a client for each shard, with each feature
	@scripts/bench/bench.sh footprint

bench-isolation: ## Measure what healthy shards feel while another one hangs
	@scripts/bench/bench.sh isolation $(ARGS)

bench-large: ## Measure how the work of a client grows from 10 to 1,000 shards; ARGS="--shards 10 100 --only scan"
	@scripts/bench/bench.sh large $(ARGS)

bench-patterns: ## Measure locks and consumers at a usual size, and at ten times that
	@scripts/bench/bench.sh patterns $(ARGS)

bench-replicas: ## Measure how many reads replicas answer with read_own_writes, and the extra commands
	@scripts/bench/bench.sh replicas $(ARGS)

bench-ycsb: ## Run YCSB's workloads A and B with valkeyxx and other clients, and draw docs/images/ycsb.svg
	@scripts/bench/bench.sh ycsb $(ARGS)

##@ Releases

release-check: ## What CI leaves out and the docs rely on; takes hours, and goes on after an interruption; ONLY="fuzz server-*"
	@set -f; exec python3 -B scripts/release/release_check.py $(ONLY)

package: ## Build Debian packages of the library and the command-line program
	@scripts/release/package.sh
