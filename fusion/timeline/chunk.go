package timeline

import "context"

// Chunk has all items of [From, To), and the scene at its start, so that it can be played alone.
type Chunk struct {
	From  Millis `json:"from"`
	To    Millis `json:"to"`
	Scene []Item `json:"scene"`
	Items []Item `json:"items"`
}

// chunkItems is how many items a chunk has, unless one millisecond has more.
const chunkItems = 4000

// Chunks visits the whole timeline in chunks that follow each other. There is at least one.
func (r *Reader) Chunks(ctx context.Context, visit func(Chunk) error) error {
	return r.chunks(ctx, Filter{locate: true}, func(Item) int { return 1 }, visit)
}

// chunks ends a chunk when the weights of its items add up to chunkItems.
func (r *Reader) chunks(ctx context.Context, f Filter, weigh func(Item) int, visit func(Chunk) error) error {
	start, err := r.scene(ctx, r.from, f)
	if err != nil {
		return err
	}
	s, chunk, weight := newScene(), Chunk{From: r.from, Scene: start, Items: []Item{}}, 0
	s.follow(start)
	end := func(at Millis) error {
		full := chunk
		full.To = at
		s.follow(full.Items)
		chunk, weight = Chunk{From: at, Scene: s.at(at), Items: []Item{}}, 0
		return visit(full)
	}
	err = r.walk(ctx, f, func(page Page) error {
		for _, x := range page.Items {
			if weight >= chunkItems && x.At > chunk.Items[len(chunk.Items)-1].At {
				if err := end(x.At); err != nil {
					return err
				}
			}
			chunk.Items, weight = append(chunk.Items, x), weight+weigh(x)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return end(r.to)
}
