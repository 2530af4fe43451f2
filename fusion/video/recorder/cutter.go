package recorder

import (
	"bytes"
	"time"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Three clocks meet here. The camera's RTP timestamps space the pictures within a film. The steady clock,
// which is never set, gives arrival times and corrects a camera that drifts or jumps. "Our clock" is the
// node's wall clock, which may be set, and dates each film.

// Sizes of fragments and films. Times are in ticks of video.ClockRate.
const (
	second            = video.ClockRate
	minFragment       = 2 * second // after this long a fragment ends with the next key frame
	maxFragment       = 4 * second // after this long it ends without one
	maxFragmentOctets = 8 << 20
	slack             = 2 * second // how far the camera's clock may differ from ours
	slackMS           = slack * 1000 / second
	frameTicks        = second / 25 // assumed duration of a picture whose successor is unknown
	flushAfterMS      = 1500        // after this long without a picture, in ms, the current fragment is written
	maxKeyIntervalMS  = 10 * 1000   // ms without a key frame until one is requested
	retryAfterMS      = 5000        // ms to wait after a failed write
)

func ticksToMS(ticks int64) int64 { return ticks * 1000 / second }

func msToTicks(ms int64) int64 { return ms * second / 1000 }

// Values of begin's argument follows.
const followsLastFilm, freshStart = true, false

// sample is one picture of a fragment.
type sample struct {
	at   int64 // ticks since the start of the film
	key  bool
	data []byte // as in MP4: each NAL unit with its length in front
}

// cutter makes MP4 fragments from pictures, and films (files) from fragments. It is for one goroutine.
type cutter struct {
	recorder        *Recorder
	info            video.Info
	requestKeyFrame func()
	// An older recording from the camera's device: it gets its original times and is protected from deletion.
	fetched bool

	sets          []byte // the codec's parameter sets (SPS, PPS) in the film's head
	head          []byte // the MP4 header of each new film
	film          *film
	samples       []sample // the pictures that aren't written yet
	size          int      // octets of samples
	fragmentEnd   int64    // end of the last fragment, in ticks
	stamp         uint32   // RTP timestamp of the last picture
	lastPictureAt int64    // time of the last picture in the film, in ticks
	arrivedAt     int64    // when the last picture came, by the steady clock, in ms
	keyFrameAt    int64    // when the last key frame came or was requested, in ms
	retryAt       int64    // after a failure: when to try again, in ms
	// End of the last film by our clock, in ms; the next film doesn't begin earlier, unless the clock was set
	// back.
	lastFilmEnd int64
	startOffset int64 // clockOffset at the start of the film, in ms
	steadyStart int64 // start of the film by the steady clock, in ms
	minDelay    int64 // smallest lag of a picture's arrival behind its time in the film, in ms

	hasMicrophone bool
	headHasSound  bool // the film's head has a track for sound
	soundSamples  []soundSample
	soundAt       int64 // time of the last packet of sound
	soundStamp    uint32
	soundEnd      int64 // end of the last packet of sound
}

// add takes the next picture. arrival is its time by Recorder.steady.
func (c *cutter) add(pic frame.Picture, arrival int64) {
	if c.film != nil && arrival-c.arrivedAt > maxGapMS {
		c.endFilm()
	}
	if pic.Key {
		c.keyFrameAt = arrival
		if c.film != nil && abs(c.clockOffset()-c.startOffset) > slackMS {
			c.endFilm() // our clock was set: the next film gets the new time
		}
		// New parameter sets or a new sound track need a new MP4 header, and so a new film.
		sets := setsOf(c.info.Codec, pic.Data)
		headOutdated := !bytes.Equal(sets, c.sets) || c.hasMicrophone != c.headHasSound
		if len(sets) > 0 && headOutdated {
			c.endFilm()
			head, err := headOf(c.info.Codec, pic.Data, c.hasMicrophone)
			if err != nil {
				c.sets = nil
				c.recorder.stats.holes.Add(1) // counted as an incomplete picture
				return
			}
			c.sets, c.head, c.headHasSound = sets, head, c.hasMicrophone
		}
	} else if c.keyFrameAt != 0 && arrival-c.keyFrameAt > maxKeyIntervalMS {
		c.keyFrameAt = arrival
		c.requestKeyFrame()
	}
	// A film can begin only with a key frame whose parameter sets are known, and not right after a failure.
	if c.film == nil {
		if !pic.Key || c.sets == nil || arrival < c.retryAt {
			return
		}
		if !c.begin(pic.Time, arrival, freshStart) {
			return
		}
	}
	at := c.place(pic.Time, arrival)
	if len(c.samples) > 0 {
		span := at - c.samples[0].at
		fragmentFull := span >= maxFragment || c.size >= maxFragmentOctets
		if fragmentFull || (pic.Key && span >= minFragment) {
			c.writeFragment(at)
			filmFull := at >= msToTicks(int64(c.recorder.cfg.Film/time.Millisecond))
			if pic.Key && c.film != nil && filmFull {
				c.endFilm()
				if !c.begin(pic.Time, arrival, followsLastFilm) {
					return
				}
				at = 0
			}
		}
	}
	if c.film == nil {
		return // the disk has refused to write
	}
	data := sampleOf(c.info.Codec, pic.Data)
	c.samples, c.size = append(c.samples, sample{at: at, key: pic.Key, data: data}), c.size+len(data)
}

// begin opens a film for the picture that has just come. If a film follows another one at once, it begins
// where that ended, since its first picture may have been delayed on the way. If all pictures of that film
// were late, the camera's clock runs slow, and the new film begins later.
func (c *cutter) begin(stamp uint32, arrival int64, follows bool) bool {
	offset := c.clockOffset()
	start := arrival + offset
	switch {
	case follows:
		start = c.lastFilmEnd + max(0, c.minDelay)
	case start < c.lastFilmEnd && start >= c.lastFilmEnd-slackMS: // avoid a small overlap
		start = c.lastFilmEnd
	}
	f, err := c.recorder.newFilm(c.info, start, c.head, c.fetched)
	if err != nil {
		c.fail(err, arrival)
		return false
	}
	c.film = f
	c.startOffset = offset
	c.steadyStart = start - offset
	c.minDelay = arrival - c.steadyStart
	c.stamp, c.arrivedAt = stamp, arrival
	c.lastPictureAt, c.fragmentEnd = 0, 0
	c.soundSamples, c.soundAt, c.soundEnd = c.soundSamples[:0], 0, 0
	return true
}

// clockOffset returns what must be added to an arrival time to get the time by our clock, in ms.
func (c *cutter) clockOffset() int64 {
	if c.fetched {
		return 0
	}
	return c.recorder.clockOffset()
}

func abs(ms int64) int64 { return max(ms, -ms) }

// fail reports a failed write and pauses the recording.
func (c *cutter) fail(err error, now int64) {
	c.recorder.noteError(err)
	c.retryAt = now + retryAfterMS
}

// place returns a picture's time in the film. It follows the camera's clock as long as that is close to
// the steady clock. It also notes the picture as the last one.
func (c *cutter) place(stamp uint32, arrival int64) int64 {
	at := c.lastPictureAt + int64(int32(stamp-c.stamp))
	if elapsed := msToTicks(arrival - c.steadyStart); at < elapsed-slack || at > elapsed+slack {
		at = max(elapsed, c.lastPictureAt+1)
	}
	at = max(at, 0)
	c.stamp, c.lastPictureAt, c.arrivedAt = stamp, at, arrival
	c.minDelay = min(c.minDelay, arrival-c.steadyStart-ticksToMS(at))
	return at
}

// flushIdle writes the current fragment if no picture has come for a while.
func (c *cutter) flushIdle(now int64) {
	if len(c.samples) > 0 && now-c.arrivedAt > flushAfterMS {
		c.writeFragment(c.samples[len(c.samples)-1].at + frameTicks)
	}
}

// endFilm closes the film.
func (c *cutter) endFilm() {
	if c.film == nil {
		return
	}
	if n := len(c.samples); n > 0 {
		c.writeFragment(c.samples[n-1].at + frameTicks)
	}
	if c.film != nil { // a failed write has closed the film already
		if err := c.film.finish(); err != nil {
			c.fail(err, c.arrivedAt)
		}
	}
	c.film = nil
}

// writeFragment makes a fragment of the pictures up to a time, and writes it to disk.
func (c *cutter) writeFragment(until int64) {
	p, data := c.assemble(c.fragmentEnd, until, uint32(len(c.film.fragments)+1))
	n := uint64(len(c.samples))
	c.samples, c.size = c.samples[:0], 0
	err := c.recorder.makeRoom(int64(len(data)))
	if err == nil {
		err = c.film.append(p, data)
	}
	if err != nil {
		if finishErr := c.film.finish(); finishErr != nil {
			c.recorder.cfg.Log.Error("a recording waits for the next start", "error", finishErr)
		}
		c.film = nil
		c.fail(err, c.arrivedAt)
		return
	}
	c.fragmentEnd = p.time + int64(p.span)
	c.lastFilmEnd = c.film.start + ticksToMS(c.fragmentEnd)
	c.recorder.noteError(nil) // clears an earlier failure
	c.recorder.stats.pictures.Add(n)
	c.recorder.stats.octets.Add(uint64(len(data)))
}
