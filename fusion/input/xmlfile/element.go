package xmlfile

import (
	"encoding/xml"
	"strings"
)

// Element is an element of a file. Its methods ignore case and namespaces in names, and accept a nil element,
// which has no children.
type Element struct {
	Space, Name string
	Children    []*Element
	content     string
	attributes  []xml.Attr
}

// Is reports whether the element has the given name.
func (e *Element) Is(name string) bool { return e != nil && strings.EqualFold(e.Name, name) }

// All returns the children with the given name.
func (e *Element) All(name string) []*Element {
	if e == nil {
		return nil
	}
	var found []*Element
	for _, child := range e.Children {
		if child.Is(name) {
			found = append(found, child)
		}
	}
	return found
}

// Child returns the first child with the given name, or nil.
func (e *Element) Child(name string) *Element {
	if e == nil {
		return nil
	}
	for _, child := range e.Children {
		if child.Is(name) {
			return child
		}
	}
	return nil
}

// Text follows a path of children, and returns all text within the last one, without white space around it.
func (e *Element) Text(path ...string) string {
	for _, name := range path {
		e = e.Child(name)
	}
	if e == nil {
		return ""
	}
	return strings.TrimSpace(e.content)
}

// Attribute returns the value of an attribute without white space around it, or "".
func (e *Element) Attribute(name string) string {
	if e == nil {
		return ""
	}
	for _, a := range e.attributes {
		if strings.EqualFold(a.Name.Local, name) {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}
