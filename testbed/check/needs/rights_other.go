//go:build !linux

package needs

import "errors"

func tryNamespaces() error { return errors.New("only Linux has namespaces") }
