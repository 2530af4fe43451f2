package drawings

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// AnnotationSubject declares what people draw on the map. See "Annotations" in fusion/state/DESIGN.md.
func AnnotationSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.AnnotationSet: apply.OnCommand[state.AnnotationChange]{
				Run: setAnnotation, Audit: "annotation.set", Class: apply.Holdable,
			},
			command.AnnotationDelete: apply.OnCommand[state.IDKey]{
				Run: deleteAnnotation, Audit: "annotation.delete",
				Class: apply.Holdable,
			},
		},
		Events: apply.Events{"annotation": apply.EventOf[state.Annotation]},
		Ops: apply.Ops{
			op.AnnotationChanged: apply.OnOp[annotationOp]{Thin: op.Later, FromSite: takeAnnotation},
			op.AnnotationRefused: apply.OnOp[annotationRefusalOp]{
				Thin: op.Later, FromSite: takeAnnotationRefusal,
			},
		},
		Again:     apply.Resenders{"annotation": apply.Resend(state.AnnotationKey, annotationAgain)},
		Lifetimes: apply.RetainBy(apply.CurrentTime, endAnnotations, obsoleteAnnotations),
		Retention: apply.RetainBy(deletedAnnotationAge, forgetAnnotations, forgettableAnnotations),
		Hooks: func(on *apply.Hooks) {
			on.NeighbourChanged.Do(queueAnnotations)
			on.Idle.Do(sendQueuedAnnotations)
			on.ExerciseCleanUp = append(on.ExerciseCleanUp, endExerciseAnnotations)
		},
	}
}

// BaseMapSubject declares the files of base maps. They lie beside the record: see package basemap.
func BaseMapSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.BaseMapAdd:  apply.OnCommand[state.MapFile]{Run: addMap, Audit: "map.add"},
			command.BaseMapSet:  apply.OnCommand[state.MapChange]{Run: setMap, Audit: "map.set"},
			command.BaseMapDrop: apply.OnCommand[state.IDKey]{Run: dropMap, Audit: "map.drop"},
		},
		Events: apply.Events{"base_map": apply.EventOf[state.MapFile]},
	}
}

// DangerZoneSubject declares who has been reported in danger zones. Package dangerzone decides that.
func DangerZoneSubject() apply.Subject {
	return apply.Subject{Commands: apply.Commands{
		command.ZoneVisitsSet: apply.OnCommand[state.ZoneVisits]{
			Run: setZoneVisits, Class: apply.FollowUp, Repeatable: true,
		},
	}, Ops: apply.Ops{op.ZoneSketched: apply.OnOp[zoneSketchOp]{Thin: op.Words, FromSite: takeZoneSketch}}}
}

// LayerSubject declares the uploaded GeoJSON files that the map shows, such as boundaries or roads.
func LayerSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.LayerAdd: apply.OnCommand[state.Layer]{
				Run: addLayer, Audit: "layer.add",
				Files: func(x state.Layer) []string { return []string{x.Hash} },
			},
			command.LayerDrop: apply.OnCommand[state.IDKey]{Run: dropLayer, Audit: "layer.drop"},
		},
		Events: apply.Events{"layer": apply.EventOf[state.Layer]},
		Holder: apply.Holds[state.Layer]{Key: table.Layer.OfID, Files: layerFiles},
	}
}

// PictureSubject declares requests for pictures.
func PictureSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PictureAsk: apply.OnCommand[state.PictureRequest]{Run: askPictures, Audit: "pictures.ask"},
			command.PictureReply: apply.OnCommand[state.PictureReply]{
				Run:   replyPictures,
				Files: func(x state.PictureReply) []string { return apply.HashesOf(x.Files) },
			},
		},
		Events: apply.Events{"picture": apply.EventOf[state.PictureRequest]},
		Ops: apply.Ops{
			op.PicturesAsked: apply.OnOp[pictureOp]{
				Claim:    pictureOp.claim,
				FromSite: takePictureRequest,
				Brings:   apply.RefBy(func(x pictureOp) string { return pictureRef(x.ID) }),
			},
			op.PicturesRefused: apply.OnOp[noPictureOp]{Thin: op.Words, FromSite: takeNoPictures},
		},
		Hooks: func(on *apply.Hooks) {
			on.AuthorOfAnswer = acceptPictureAnswer
		},
	}
}

// TAKSubject declares TAK devices: map apps and programs that speak the protocol Cursor on Target.
func TAKSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.TAKAdd: apply.OnCommand[state.TAKDevice]{Run: addTAKDevice, Audit: "tak.add"},
			command.TAKDraw: apply.OnCommand[state.TAKDrawing]{
				Run: drawByTAK, Audit: "tak.draw", UsesNew: takDrawingUsesNew, Class: apply.Holdable,
			},
			command.TAKTell: apply.OnCommand[state.ToldDrawing]{Run: noteToldDrawing, Class: apply.FollowUp},
			command.TAKShow: apply.OnCommand[state.TAKItemsChange]{
				Run: changeTAKItems, Class: apply.FollowUp,
			},
			command.TAKRevoke: apply.OnCommand[state.IDKey]{
				Run: revokeTAKDevice, Audit: "tak.revoke", Reserve: apply.UseReserveShare,
			},
		},
		Events: apply.Events{"tak_device": apply.EventOf[state.TAKDevice]},
		Hooks: func(on *apply.Hooks) {
			on.LoginsEnded.Do(dropTAKDevicesOf)
			on.GroupEnding.Do(forgetToldGroup)
		},
	}
}

// TrackSubject declares where units were (轨迹).
func TrackSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.TrackPolicySet: apply.OnCommand[state.TrackPolicy]{
				Run: setTrackPolicy, Audit: "site.tracks",
			},
		},
		Retention: apply.Expiry{Run: retainTracks, Due: tracksAreDue},
		Hooks: func(on *apply.Hooks) {
			on.OwnFix.Do(extendOwnTrack)
			on.ForeignFix.Do(extendTrack)
			on.UnitDeleted.Do(retireTrack)
			on.PersonErased.Do(eraseTrack)
		},
	}
}
