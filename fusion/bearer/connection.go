package bearer

import "github.com/guantong-net/guantong/fusion"

// Connection is an authenticated connection with a node of another site, before it becomes a link.
type Connection struct {
	Site        fusion.Site
	Incarnation uint64 // from the node's certificate
	Address     string // host:port of the other end

	Received func() uint64   // counts the packets that have come; it rises while the other end lives
	Done     <-chan struct{} // closed when the connection has ended
	Reason   func() string   // why it has ended
	Close    func(reason string)
}

// Admit decides whether a connection becomes a link. The bearer closes a refused one with the error's text.
type Admit func(Connection) error

// OtherEnd is the prefix of Reason if the other end closed the connection. The reason that it gave follows.
const OtherEnd = "the other end: "

// CertificateRefused is the Reason of a connection whose other end has proved who it is, and then refused our
// certificate.
const CertificateRefused = OtherEnd + "our certificate is not accepted"
