package srt

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/asticode/go-astits"
	"github.com/bluenviron/mediacommon/v2/pkg/formats/mpegts/substructs"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

const (
	maxPrograms = 8
	// A PES packet of this many octets or more is probably full, so that its picture goes on in the next one.
	fullPES = 60_000
	// maxTableChanges bounds the PIDs that the library remembers.
	maxTableChanges = 1000
)

// demuxer passes the pictures and sound of transport streams to a source, one stream after the other. It follows
// a stream's tables, so each track may begin at any time.
type demuxer struct {
	feed  *camera.Feed
	mic   camera.Microphone
	count func(reason string, n uint64)
}

func newDemuxer(source *video.Source, ears *sound.Helper, count func(string, uint64)) *demuxer {
	return &demuxer{feed: camera.NewFeed(source), mic: camera.Microphone{Source: source, Decoder: ears}, count: count}
}

// program is the first pictures and the first sound that we support in a stream's table.
type program struct {
	table, picturePID, soundPID uint16
	codec                       video.Codec
	coding                      sound.Coding
}

// transportStream is one stream while it is read.
type transportStream struct {
	*demuxer
	packets *packets
	begin   func(camera.Found) error
	tables  []uint16 // the PIDs of its programs' tables
	program program
	changes int
	time    uint32
}

// arrivals tells the source of all that comes, also if it is no transport stream.
type arrivals struct {
	io.Reader
	feed *camera.Feed
}

func (a arrivals) Read(b []byte) (int, error) {
	n, err := a.Reader.Read(b)
	if n > 0 {
		a.feed.Arrived()
	}
	return n, err
}

// demux reads a stream until it ends. It calls begin with the codecs before the first picture, and when they change.
func (d *demuxer) demux(conn io.Reader, begin func(camera.Found) error) error {
	s := &transportStream{demuxer: d, begin: begin}
	s.packets = newPackets(arrivals{conn, d.feed}, s.noteLoss, s.noteNoise)
	defer d.mic.Close()
	lib := astits.NewDemuxer(context.Background(), s.packets, astits.DemuxerOptPacketSize(packetSize))
	for {
		data, err := lib.NextData()
		switch {
		case errors.Is(err, astits.ErrNoMorePackets):
			d.feed.Flush()
			return troubleOf(s.packets.err)
		case err != nil:
			s.noteNoise()
		default:
			if err := s.take(data); err != nil {
				return err
			}
		}
	}
}

func (s *transportStream) noteNoise() { s.count("undecodable", 1) }

func (s *transportStream) noteLoss(pid uint16) {
	if s.program.codec != 0 && pid == s.program.picturePID {
		s.feed.Lost()
	}
}

func (s *transportStream) take(data *astits.DemuxerData) error {
	switch {
	case data.PAT != nil:
		var tables []uint16
		for _, p := range data.PAT.Programs {
			if p.ProgramNumber != 0 && len(tables) < maxPrograms {
				tables = append(tables, p.ProgramMapID)
			}
		}
		if !slices.Equal(tables, s.tables) {
			s.tables = tables
			return s.follow()
		}
	case data.PMT != nil:
		return s.takeTable(data.PID, data.PMT)
	case data.PES == nil || s.program.codec == 0:
	case data.PID == s.program.picturePID:
		s.takePictures(data.PES)
	case data.PID == s.program.soundPID:
		s.takeSound(data.PES.Data)
	}
	return nil
}

// follow asks for the packets of the tables and tracks that are known now.
func (s *transportStream) follow() error {
	if s.changes++; s.changes > maxTableChanges {
		return &camera.Trouble{Fault: transports.FaultNoPictures, Why: "what it sends cannot be read: its tables keep changing"}
	}
	s.packets.want(s.program.picturePID, append([]uint16{s.program.soundPID}, s.tables...)...)
	return nil
}

func (s *transportStream) takeTable(pid uint16, table *astits.PMTData) error {
	if s.program.codec != 0 && pid != s.program.table && slices.Contains(s.tables, s.program.table) {
		return nil // a further program
	}
	next, foreign := programOf(pid, table)
	switch {
	case next.codec == 0 && foreign != "" && s.program.codec == 0 && len(s.tables) == 1:
		return camera.BadCodec(foreign)
	case next.codec == 0 && next.coding != 0: // no track is read before the pictures, so the table stands for the sound
		s.feed.Sound()
		return nil
	case next.codec == 0 || next == s.program:
		return nil
	}
	if err := s.begin(camera.Found{Codec: next.codec, Sound: next.coding}); err != nil {
		return err
	}
	if next.codec != s.program.codec || next.picturePID != s.program.picturePID {
		s.feed.Begin(next.codec)
	}
	s.mic.Close()
	s.program = next
	return s.follow()
}

// programOf reads a table. foreign names a codec of pictures that we can't show.
func programOf(pid uint16, table *astits.PMTData) (p program, foreign string) {
	p.table = pid
	for _, track := range table.ElementaryStreams {
		codec := map[astits.StreamType]video.Codec{astits.StreamTypeH264Video: video.H264,
			astits.StreamTypeH265Video: video.H265}[track.StreamType]
		switch coding := codingOf(track); {
		case codec != 0 && p.codec == 0:
			p.codec, p.picturePID = codec, track.ElementaryPID
		case coding != 0 && p.coding == 0:
			p.coding, p.soundPID = coding, track.ElementaryPID
		case track.StreamType.IsVideo():
			foreign = track.StreamType.String()
		}
	}
	return p, foreign
}

func codingOf(track *astits.PMTElementaryStream) sound.Coding {
	const opus = 'O'<<24 | 'p'<<16 | 'u'<<8 | 's'
	switch track.StreamType {
	case astits.StreamTypeAACAudio:
		return sound.AAC
	case astits.StreamTypeMPEG1Audio, astits.StreamTypeMPEG2Audio:
		return sound.MPEG
	}
	if slices.ContainsFunc(track.ElementaryStreamDescriptors, func(d *astits.Descriptor) bool {
		return d.Registration != nil && d.Registration.FormatIdentifier == opus
	}) {
		return sound.Opus
	}
	return 0
}

// takePictures takes a PES packet with any part of the pictures. One without a time continues the last.
func (s *transportStream) takePictures(pes *astits.PESData) {
	if h := pes.Header.OptionalHeader; h != nil && h.PTS != nil {
		s.time = uint32(h.PTS.Base)
	}
	s.feed.Write(s.time, pes.Data)
	if pes.Header.PacketLength < fullPES {
		s.feed.End()
	}
}

func (s *transportStream) takeSound(data []byte) {
	s.feed.Sound()
	if s.program.coding != sound.Opus {
		s.mic.Push(s.program.coding, data)
		return
	}
	for len(data) > 0 {
		var unit substructs.OpusAccessUnit
		n, err := unit.Unmarshal(data)
		if err != nil {
			s.noteNoise()
			return
		}
		s.mic.Push(sound.Opus, unit.Packet)
		data = data[n:]
	}
}

// troubleOf describes the end of a stream in plain words.
func troubleOf(err error) error {
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return &camera.Trouble{Fault: transports.FaultNoAnswer, Why: "it sends nothing any more", Err: err}
}
