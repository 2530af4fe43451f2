# Guantong 贯通. Two commands do everything: make run, make test. make check gives a quick answer.
GO      ?= go
VERSION := $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
LDFLAGS := -X main.version=$(VERSION)
CONSOLE := clients/console

# No program holds a path of the machine that built it, and one clone's builds serve the next.
export GOFLAGS += -trimpath

# Only the race detector needs cgo. Without it the programs, the linters and the tests share what is compiled.
export CGO_ENABLED := 0

# What the tests need besides Go, Node and npm, by its Debian name.
DEBIAN := chromium firefox-esr pulseaudio baresip sox sip-tester kamailio linphone-cli ffmpeg opus-tools espeak-ng tshark python3-cbor2 nut-server prometheus libnss3-tools pebble knot fonts-noto-cjk libhamlib-utils codec2 direwolf qemu-user openssl nats-server etcd-server \
	libnet-smpp-perl rsyslog python3-gi gir1.2-gst-plugins-bad-1.0 gir1.2-gst-rtsp-server-1.0 gstreamer1.0-nice gstreamer1.0-libav gstreamer1.0-plugins-base gstreamer1.0-plugins-good gstreamer1.0-plugins-bad gstreamer1.0-plugins-ugly

# The linter, by its exact version.
STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2

.PHONY: run build programs page console package lint format vet staticcheck fuzz deps cross clean
.PHONY: check check-go check-console lint-console test test-go test-calm test-race test-console test-desk test-package

# run builds the console and the server and starts one node with everything embedded in ./data.
run: build
	./bin/guantong serve

build: page programs

programs:
	$(GO) build -ldflags '$(LDFLAGS)' -o bin/ ./cmd/...

# The built page is committed, so Node is needed only when the page's sources have changed.
page:
	@$(GO) test -run ThePage ./$(CONSOLE) >/dev/null 2>&1 || $(MAKE) console

# console builds the page anew. Commit clients/console/dist and dist.sha256 with the sources.
console:
	cd $(CONSOLE) && npm ci --no-audit --no-fund --silent && npm run build

# package writes a .deb, an .rpm and a .tar.gz for each processor into bin, with checksums. It needs rpmbuild.
package: page
	cmd/guantong/packaging/build -release amd64 arm64 loong64

# check is the quick answer, and needs only Go and Node. It leaves out the tests that testbed/check/needs marks.
check:
	@$(MAKE) --no-print-directory -j4 check-console check-go lint-console lint

# npm writes this file at the end of an installation.
INSTALLED := $(CONSOLE)/node_modules/.package-lock.json

$(INSTALLED): $(CONSOLE)/package-lock.json
	cd $(CONSOLE) && npm ci --no-audit --no-fund --silent

check-console: $(INSTALLED)
	cd $(CONSOLE) && npm test

# The caches lie in node_modules, so new packages empty them. ESLint's cache misses a finding that a changed type
# causes in an unchanged file; test-console uses no cache and finds it.
CACHE := $(CURDIR)/$(CONSOLE)/node_modules/.cache

lint-console: $(INSTALLED)
	cd $(CONSOLE) && npm run --silent check -- --incremental --tsBuildInfoFile '$(CACHE)/types.json'
	cd $(CONSOLE) && npm run --silent lint -- --cache --cache-strategy content --cache-location '$(CACHE)/eslint.json'
	cd $(CONSOLE) && npm run --silent compat

# test installs what is missing and runs everything. The tests of test-desk and test-race keep real time, so nothing runs beside them.
test: deps programs
	@$(MAKE) --no-print-directory -j2 test-console lint cross test-calm
	@$(MAKE) --no-print-directory test-desk test-race

deps:
	@.ci/deps $(DEBIAN)

lint: format vet staticcheck

format:
	@test -z "$$(gofmt -l $$(git ls-files '*.go'))" || { echo 'not gofmt-clean:'; gofmt -l $$(git ls-files '*.go'); exit 1; }

vet:
	$(GO) vet ./...

staticcheck:
	$(GO) run $(STATICCHECK) ./...

test-console:
	cd $(CONSOLE) && npm ci --no-audit --no-fund --silent && npm run build -- --logLevel warn --outDir ../../bin/page
	@diff -rq bin/page $(CONSOLE)/dist && cmp bin/page.sha256 $(CONSOLE)/dist.sha256 || \
	  { echo 'The committed page is not what its sources give. Run "make console" and commit $(CONSOLE)/dist and dist.sha256.'; exit 1; }
	cd $(CONSOLE) && npm run --silent compat && npm run --silent lint && npm test

# test-desk uses the working screen and a phone in Chromium, with the server that "make programs" has built.
test-desk:
	cd $(CONSOLE) && npm run --silent typhoon && npm run --silent member

# These packages and their tests start no goroutine (a test of package fusion sees to it): the race detector has nothing to find there, and makes what calculates slow.
CALM := fusion/bearer fusion/drawing fusion/floor fusion/journal/ogg fusion/relay/op fusion/relay/bundle \
	fusion/relay/compact fusion/relay/queue fusion/relay/tree fusion/relay/locations fusion/state fusion/voice/codec fusion/voice/dsp fusion/voice/jitter \
	fusion/voice/tone fusion/warning testbed/check/hearing testbed/check/speech testbed/rig/virtual transports/trunk370/dmr

# These wait for elections, outages and people most of the time: they begin first, and three packages at once keep two cores busy.
LONG := cmd/guantong testbed/e2e cluster transports/telephone

# This test runs by itself. Firefox records nine tracks in real time, and a page that gets no CPU leaves its node.
ALONE := TestFirefoxConsole

# test-package installs the server by "go install" and as a package in a bare Debian, and talks there. It needs root.
test-package: package
	@.ci/deps debootstrap ffmpeg iproute2
	cmd/guantong/packaging/test bin/guantong_*_$$(dpkg --print-architecture).deb
	cmd/guantong/packaging/test-rpm bin/guantong-*.$$(uname -m).rpm

# Property tests make the same random choices each time. RAPID_SEED=0 lets them make new ones.
export RAPID_SEED ?= 1

# Tests need no tables for debuggers, which take the linker half its time.
TEST := $(GO) test -vet=off -ldflags='-s -w'

# A node gives up when one write takes a second, as it may on a shared disk. So tests write to memory if there is room.
MEMORY := $(shell findmnt -nbo AVAIL,OPTIONS /dev/shm 2>/dev/null | awk '$$1 > 16e9 && !/noexec/ { print "/dev/shm"; exit }')

check-go test-calm test-desk test-race: export TMPDIR ?= $(or $(MEMORY),/tmp)

# Many tests wait for timers, so more of them run at once than there are cores.
check-go:
	$(TEST) -short -p 4 -parallel 4 -timeout 5m ./...

test-calm test-race: export GUANTONG_TEST_ALL := 1

test-go: test-calm
	@$(MAKE) --no-print-directory test-race

test-calm:
	$(TEST) -timeout 12m $(CALM:%=./%/...)
	$(TEST) -timeout 12m -run 'ALongRecording|TheFilledTable' ./fusion/journal ./cluster/store

test-race:
	CGO_ENABLED=1 $(TEST) -race -timeout 6m -run '^$(ALONE)$$' ./testbed/e2e
	CGO_ENABLED=1 $(TEST) -race -p 3 -parallel 4 -timeout 25m -skip '^$(ALONE)$$' $(LONG:%=./%) $$($(GO) list ./... | grep -v $(foreach p,$(CALM),-e '/$p$$' -e '/$p/') $(foreach p,$(LONG),-e '/$p$$'))

# cross proves that the programs build for the other machines that they go to.
cross:
	GOOS=linux GOARCH=arm64 $(GO) build -o /dev/null ./cmd/guantong ./cmd/guantong-field
	GOOS=linux GOARCH=arm GOARM=7 $(GO) build -o /dev/null ./cmd/guantong-field

# fuzz gives every fuzz target FUZZTIME.
FUZZTIME ?= 10s
fuzz:
	@for p in $$($(GO) list ./...); do \
	  for f in $$($(GO) test -list '^Fuzz' $$p 2>/dev/null | grep '^Fuzz'); do \
	    echo "$$p $$f"; $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) $$p || exit 1; \
	  done; \
	done

clean:
	rm -rf bin $(CONSOLE)/node_modules
