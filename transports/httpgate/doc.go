// Package httpgate has what the gateways share that exchange HTTP with other systems.
//
// A Client reaches only the hosts that its Peer names, also after redirects. A Door admits the requests of
// one system by its token, within limits of size and rate. Health turns results into the state that
// dispatchers see.
//
// Errors never contain a URL's path or query, because those often hold secrets.
package httpgate
