package rival

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"

	"google.golang.org/protobuf/encoding/protowire"
)

// grpc makes unary calls over HTTP/2 (grpc/grpc, doc/PROTOCOL-HTTP2.md). They all share one connection.
type grpc struct {
	base string
	http *http.Client
}

const (
	grpcPrefix = 5       // octets before each message: the compression flag and the length
	maxGRPC    = 4 << 20 // octets of an answer
)

func (g *grpc) call(ctx context.Context, method string, message []byte) ([]byte, error) {
	body := make([]byte, grpcPrefix, grpcPrefix+len(message))
	binary.BigEndian.PutUint32(body[1:], uint32(len(message)))
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, g.base+method, bytes.NewReader(append(body, message...)))
	if err != nil {
		return nil, fmt.Errorf("grpc: %w", err)
	}
	r.Header["Content-Type"], r.Header["Te"] = []string{"application/grpc"}, []string{"trailers"}
	res, err := g.http.Do(r)
	if err != nil {
		return nil, fmt.Errorf("grpc: %w", err)
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(res.Body, maxGRPC))
	if err != nil {
		return nil, fmt.Errorf("grpc: %w", err)
	}
	status := cmp.Or(res.Trailer.Get("Grpc-Status"), res.Header.Get("Grpc-Status"))
	if status != "0" || len(raw) < grpcPrefix || raw[0] != 0 {
		return nil, fmt.Errorf("grpc: %s: %s, status %q %s%s", method, res.Status, status, res.Trailer.Get("Grpc-Message"), res.Header.Get("Grpc-Message"))
	}
	return raw[grpcPrefix:], nil
}

// protoBytes appends a field with octets (protobuf.dev, "Encoding").
func protoBytes(b []byte, field protowire.Number, v []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, field, protowire.BytesType), v)
}

// protoField returns a field's octets or number. It stops at the first thing that it can't read.
func protoField(b []byte, field uint64) (octets []byte, number uint64) {
	for {
		found, kind, n := protowire.ConsumeField(b)
		if n < 0 {
			return nil, 0
		}
		if uint64(found) == field {
			value := b[protowire.SizeTag(found):n]
			if kind == protowire.BytesType {
				octets, _ = protowire.ConsumeBytes(value)
			}
			number, _ = protowire.ConsumeVarint(value)
			return octets, number
		}
		b = b[n:]
	}
}
