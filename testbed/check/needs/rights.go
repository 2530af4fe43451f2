package needs

import (
	"os"
	"testing"
)

// Root marks a test that mounts file systems or makes networks as root. In a container even root may lack the right.
func Root(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skipf("needs root")
	}
	require(t, "root", tryNamespaces)
}

// LoopDevice marks a test that mounts an ext4 image, as package powercut does.
func LoopDevice(t testing.TB) {
	t.Helper()
	Root(t)
	Programs(t, "mkfs.ext4", "losetup")
	require(t, "a loop device", func() error {
		control, err := os.OpenFile("/dev/loop-control", os.O_RDWR, 0)
		if err != nil {
			return err
		}
		return control.Close()
	})
}

// Namespaces marks a test that makes network or mount namespaces: as root, or else inside a user namespace.
func Namespaces(t testing.TB) {
	t.Helper()
	const need = "namespaces"
	require(t, need, func() error {
		t.Helper()
		err := tryNamespaces()
		if err != nil && os.Geteuid() != 0 {
			t.Skipf("needs %s: %v", need, err)
		}
		return err
	})
}
