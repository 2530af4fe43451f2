# Guantong 贯通: make demo, make run, make test, make test-all. testbed/README.md explains the tests.
GO      ?= go
VERSION := $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
LDFLAGS := -X main.version=$(VERSION)
CONSOLE := clients/console

# No program holds a path of the machine that built it, and one clone's builds serve the next.
export GOFLAGS += -trimpath

# Only the race detector needs cgo. Without it the programs, the linters and the tests share what is compiled.
export CGO_ENABLED := 0

# The compiler, the linker, vet and most tests end after seconds, so collecting their garbage is mostly wasted time.
LESS_GC := env GOGC=400 GOMEMLIMIT=2GiB
TOOLS   := -toolexec='$(LESS_GC)'
BUILD   := $(GO) build $(TOOLS)

# Node's tools collect less often too with a larger young generation.
export NODE_OPTIONS ?= --max-semi-space-size=64

MAKEFLAGS += --no-print-directory

.PHONY: run demo picture build programs page console package image clean deps fuzz cross audit
.PHONY: check lint format vet staticcheck lint-console check-page
.PHONY: test test-short test-console test-all test-calm test-large test-race test-alone test-desk test-package
.PHONY: test-image test-programs test-path calculations

# run starts one node with everything embedded in ./data.
run:
	@echo 'Compiling the server. The first time, Go downloads and compiles its libraries, which takes some minutes.'
	@$(MAKE) page
	@$(BUILD) -ldflags '$(LDFLAGS)' -o bin/ ./cmd/guantong
	exec bin/guantong serve

# demo starts an invented county in a typhoon.
demo:
	@echo 'Compiling the server, the field terminal and the demonstration. The first time takes some minutes.'
	@$(BUILD) -ldflags '-s -w $(LDFLAGS)' -o bin/ ./cmd/guantong ./cmd/guantong-field ./cmd/guantong-demo
	@exec bin/guantong-demo

# picture takes the README's picture from the demonstration's tour. It needs Chromium.
picture:
	rm -rf bin/tour && $(GO) run ./cmd/guantong-drill run demo -keep bin/tour
	cp bin/tour/step-5-en.png testbed/demo/picture.png

build: page programs

programs:
	$(BUILD) -ldflags '$(LDFLAGS)' -o bin/ ./cmd/...

# The built page is committed, so Node is needed only when the page's sources have changed.
page:
	@$(GO) test -vet=off -run ThePage ./$(CONSOLE) >/dev/null 2>&1 || $(MAKE) console

# console builds the page anew. Commit clients/console/dist and dist.sha256 with the sources.
console:
	cd $(CONSOLE) && npm ci --no-audit --no-fund --silent && npm run build

# package writes a .deb, an .rpm and a .tar.gz for each processor into bin, and the images, with checksums. It needs
# rpmbuild, and what image needs.
package: page
	cmd/guantong/packaging/build -release amd64 arm64 loong64

# image writes only the images for containers. It needs mmdebstrap, buildah and a mirror of Debian, but no daemon.
IMAGES ?= amd64 arm64
image: page
	cmd/guantong/packaging/build -image $(IMAGES)

clean:
	rm -rf bin $(CONSOLE)/node_modules

# ---- What all tests share

# The tests' programs, and the output of each run as JSON.
OUT := $(CURDIR)/bin/test

# Property tests make the same random choices each time. RAPID_SEED=0 lets them make new ones.
export RAPID_SEED ?= 1

# Tests need no tables for debuggers, which take the linker half its time.
STRIP := -ldflags='-s -w'

# Many tests wait for timers, so more of them run at once than there are cores.
TEST = bin/test/summary run bin/test/$@.json $(GO) test -json -vet=off $(TOOLS) $(STRIP) -parallel 4 $(TESTFLAGS)
VITEST = --reporter=default --reporter=json --outputFile='$(OUT)/vitest-$@.json'

# These wait for elections, outages and people most of the time, so they begin first.
LONG := cmd/server cmd/internal/repair testbed/e2e cluster transports/telephone

# A node gives up when one write takes a second, as it may on a shared disk. So tests write to memory if there is room.
MEMORY := $(shell findmnt -nbo AVAIL,OPTIONS /dev/shm 2>/dev/null | awk '$$1 > 16e9 && !/noexec/ { print "/dev/shm"; exit }')

RUNS := test-short test-calm test-large test-race test-alone test-desk
$(RUNS): export TMPDIR ?= $(or $(MEMORY),/tmp)
$(RUNS): export GUANTONG_PROGRAMS := $(OUT)
$(RUNS): test-programs

test-programs:
	@echo 'Compiling the server for the tests.'
	@$(BUILD) $(STRIP) -o '$(OUT)/' ./cmd/guantong ./cmd/guantong-field ./testbed/check/summary

# npm writes this file at the end of an installation.
INSTALLED := $(CONSOLE)/node_modules/.package-lock.json

$(INSTALLED): $(CONSOLE)/package-lock.json
	cd $(CONSOLE) && npm ci --no-audit --no-fund --silent

# ---- The first tier: only Go and Node, for any user

test:
	@$(MAKE) -j2 test-short test-console
	@echo; echo "The console's unit tests passed."
	@bin/test/summary left-out bin/test/test-short.json
	@echo '"make test-all" runs those too, with the long forms, the linters, the race detector and other processors.'

test-console: $(INSTALLED)
	cd $(CONSOLE) && npm test --silent -- $(VITEST)

PACKAGES := $(LONG:%=./%) ./...

test-short: test-path
	@$(LESS_GC) PATH='$(OUT)/path' $(TEST) -short -p 4 $(PACKAGES)

# The server uses ffmpeg, espeak-ng and others if it finds them. Short tests find only these programs, so they behave
# alike on all machines, and a test that lacks its mark fails on all of them.
BASIC := sh env base64 cat cp echo false head ls sleep test true

test-path:
	@rm -rf '$(OUT)/path' && mkdir -p '$(OUT)/path'
	@ln -s "$$($(GO) env GOROOT)/bin/go" '$(OUT)/path'
	@ln -s $(foreach p,$(BASIC),$(firstword $(wildcard $(addsuffix /$p,$(subst :, ,$(PATH)))))) '$(OUT)/path'

# ---- The second tier: everything

# What it needs besides Go, Node and npm, by its Debian name.
DEBIAN := chromium firefox-esr pulseaudio baresip baresip-ffmpeg sox sip-tester kamailio linphone-cli mediastreamer2-plugin-openh264 ffmpeg opus-tools espeak-ng tshark python3-cbor2 nut-server prometheus libnss3-tools pebble knot fonts-noto-cjk libhamlib-utils codec2 direwolf qemu-user openssl nats-server etcd-server iproute2 curl jq \
	libreoffice-calc-nogui libnet-smpp-perl rsyslog python3-gi gir1.2-gst-plugins-bad-1.0 gir1.2-gst-rtsp-server-1.0 gstreamer1.0-nice gstreamer1.0-libav gstreamer1.0-plugins-base gstreamer1.0-plugins-good gstreamer1.0-plugins-bad gstreamer1.0-plugins-ugly

deps:
	@.ci/deps $(DEBIAN)

test-all: deps
	@$(MAKE) test
	@$(MAKE) -o test-programs -j2 test-race calculations
	@$(MAKE) -o test-programs -j1 test-desk test-alone
	@echo; bin/test/summary left-out bin/test/test-*.json

# These get only the CPU time that the tests in real time leave.
calculations:
	@nice -n 19 $(MAKE) -o test-programs ESLINT_CACHE= lint check-page test-calm test-large cross

test-calm test-large test-race test-alone: export GUANTONG_TEST_ALL := 1

# Debian puts nats-server there, and only root looks there.
test-race: export PATH := $(PATH):/usr/sbin

# These packages and their tests start no goroutine (a test of package fusion sees to it): the race detector has nothing to find there, and makes what calculates slow.
CALM := fusion/bearer fusion/drawing fusion/floor fusion/journal/ogg fusion/relay/op fusion/relay/bundle \
	fusion/relay/compact fusion/relay/queue fusion/relay/tree fusion/relay/locations fusion/state fusion/voice/codec fusion/voice/dsp fusion/voice/jitter \
	fusion/voice/tone fusion/warning fusion/reply testbed/check/hearing testbed/check/speech testbed/rig/virtual transports/trunk370/dmr \
	transports/outbox transports/shortwave/turns

test-calm:
	@$(LESS_GC) $(TEST) -timeout 40m $(CALM:%=./%/...)

# These two leave themselves out under the race detector.
test-large:
	@$(TEST) -timeout 40m -run 'ALongRecording|TheFilledTable' ./fusion/journal ./cluster/store

# These tests run by themselves. The first three score speech in real time, and a program that gets no CPU drops
# syllables. The demonstration starts six servers and two browsers, which would starve other tests.
LISTENING := TestAPageIsHeardThroughItsTap|TestFirefoxConsole|TestTelephoneAndRepeatersShareAGroup
ALONE := ($(LISTENING)|TestTheDemonstrationLetsAVisitorInAndLeavesNothing)

# By default the race detector sleeps for a second at the end of each package.
RACE = CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(TEST) -race

test-race:
	@$(RACE) -p 3 -timeout 25m -skip '^$(ALONE)$$' $(LONG:%=./%) \
	  $$($(GO) list ./... | grep -v $(foreach p,$(CALM),-e '/$p$$' -e '/$p/'))

test-alone:
	@$(RACE) -p 1 -run '^$(ALONE)$$' ./testbed/peer ./testbed/e2e ./cmd/guantong-drill

# test-desk uses the working screen and a phone in Chromium. It runs alone: Playwright starts the browser in a new
# session, and nice has no effect between sessions.
test-desk: $(INSTALLED)
	cd $(CONSOLE) && npm run --silent offline -- $(VITEST)
	cd $(CONSOLE) && npm run --silent typhoon -- '$(OUT)/guantong' && npm run --silent member -- '$(OUT)/guantong'

check-page: $(INSTALLED)
	cd $(CONSOLE) && node_modules/.bin/vite build --logLevel warn --outDir ../../bin/page
	@diff -rq bin/page $(CONSOLE)/dist && cmp bin/page.sha256 $(CONSOLE)/dist.sha256 || \
	  { echo 'The committed page is not what its sources give. Run "make console" and commit $(CONSOLE)/dist and dist.sha256.'; exit 1; }

# cross proves that the programs build for the other machines that they go to. Nobody runs these builds, so our
# packages are compiled without inlining and tables for debuggers.
CROSS := $(BUILD) $(STRIP) -gcflags='./...=-l -dwarf=false' -o /dev/null

cross:
	GOOS=linux GOARCH=arm64 $(CROSS) ./cmd/guantong ./cmd/guantong-field
	GOOS=linux GOARCH=arm GOARM=7 $(CROSS) ./cmd/guantong-field

# ---- Linters and type checks: only Go and Node

check: test
	@$(MAKE) -j2 lint

lint: format vet staticcheck lint-console

format:
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { echo 'not gofmt-clean:'; gofmt -l $$(git ls-files '*.go'); exit 1; }

vet:
	$(GO) vet $(TOOLS) ./...

staticcheck:
	GOGC=400 GOMEMLIMIT=4GiB $(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2 ./...

# The caches lie in node_modules, so new packages empty them. ESLint's cache misses a finding that a changed type
# causes in an unchanged file, so test-all does without it.
CACHE := $(CURDIR)/$(CONSOLE)/node_modules/.cache
ESLINT_CACHE := --cache --cache-strategy content --cache-location '$(CACHE)/eslint.json'

lint-console: $(INSTALLED)
	cd $(CONSOLE) && npm run --silent check -- --incremental --tsBuildInfoFile '$(CACHE)/types.json'
	cd $(CONSOLE) && npm run --silent lint -- $(ESLINT_CACHE)
	cd $(CONSOLE) && npm run --silent compat
	$(CONSOLE)/node_modules/.bin/tsc -p testbed/demo/page

# ---- In neither tier

# test-package installs the server by "go install" and as a package in a bare Debian, and talks there. It needs root.
test-package: package
	@.ci/deps debootstrap ffmpeg iproute2
	cmd/guantong/packaging/test bin/guantong_*_$$(dpkg --print-architecture).deb
	cmd/guantong/packaging/test-rpm bin/guantong-*.$$(uname -m).rpm

# test-image runs this processor's image by Podman, and talks there. QEMU runs the other's programs. It needs root.
test-image:
	@.ci/deps mmdebstrap distro-info-data buildah binutils podman docker-compose runc iptables iproute2 procps qemu-user ffmpeg libhamlib-utils curl jq
	@$(MAKE) image
	cmd/guantong/packaging/test-image bin/compose.yaml bin/guantong_*.image.tar.gz

# audit asks the public databases for known vulnerabilities in the Go code that we call, and in the pages' libraries.
# It needs a network.
audit:
	$(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
	cd $(CONSOLE) && npm audit --omit=dev

# fuzz gives every fuzz target FUZZTIME.
FUZZTIME ?= 10s
fuzz:
	@for p in $$($(GO) list ./...); do \
	  for f in $$($(GO) test -list '^Fuzz' $$p 2>/dev/null | grep '^Fuzz'); do \
	    echo "$$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) $$p || exit 1; \
	  done; \
	done
