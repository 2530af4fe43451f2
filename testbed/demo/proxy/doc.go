// Package proxy serves a node's console by plain HTTP under a name in .localhost. Browsers give such a page the
// microphone, and ask for no certificate.
//
// The node announces its proxy's address, but with https. The proxy changes that scheme wherever the node names an
// address of its site. So a page whose node dies continues at another node's proxy by itself, as at a real site.
// The proxy adds no rights: the node checks each log-in and each origin.
//
// Only the demonstration imports it.
package proxy
