package night

import "sync/atomic"

func (n *night) operatorRefuses() error {
	return n.misbehave(&n.operator.refuses, "answers 200 and refuses every text in the body")
}

func (n *night) operatorIsLate() error {
	return n.misbehave(&n.operator.late, "reports deliveries late")
}

func (n *night) operatorRepeats() error {
	return n.misbehave(&n.operator.repeats, "sends every report and reply twice")
}

func (n *night) operatorIsSilent() error {
	return n.misbehave(&n.operator.silent, "never reports deliveries")
}

// misbehave gives the operator a fault for some seconds.
func (n *night) misbehave(fault *atomic.Int32, how string) error {
	n.Say("the operator %s", how)
	fault.Add(1)
	n.endAfter(n.seconds(2, 6), func() { fault.Add(-1) })
	return nil
}
