package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
)

// reviewer makes the review of the run or exercise with an ID.
type reviewer func(*http.Request, fusion.ID) (plan.Review, error)

// reviews serves the review of a plan's run or of an exercise.
type reviews struct {
	base
	deliveries *dutyroom.Deliveries
}

// withDeliveries makes a review, and adds whom its steps have reached.
func (rs *reviews) withDeliveries(review reviewer, r *http.Request, id fusion.ID) (plan.Review, error) {
	x, err := review(r, id)
	if err != nil {
		return x, err
	}
	return rs.deliveries.AddToReview(actorOf(r), x)
}

func (rs *reviews) asJSON(review reviewer) handler {
	return withID(func(r *http.Request, id fusion.ID) (plan.Review, error) {
		return rs.withDeliveries(review, r, id)
	})
}

func (rs *reviews) asFile(review reviewer) handler {
	return download("text/csv", func(w http.ResponseWriter, r *http.Request) error {
		id, err := pathID(r, "id")
		if err != nil {
			return err
		}
		x, err := rs.withDeliveries(review, r, id)
		if err != nil {
			return err
		}
		rs.audit.Action(actorOf(r), "review.export", id.String(), "")
		asDownload(w, "text/csv", x.Name+"-复盘.csv") // 复盘: review
		_ = x.WriteCSV(w)                           // an error means that the client has gone
		return nil
	})
}
