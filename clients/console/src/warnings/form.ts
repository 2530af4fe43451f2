import { fromField, toField } from '../ui/time'
import { newID } from '../wire/id'
import type { Attachment, Audience, ID, Notice, Num, WarningColour, WarningDraft, WarningPart } from '../wire/types'
import { FREE, OTHER } from '../wording/hazards'
import { areaOf, endOf, partsOf, textOf } from './notice'
import { textFields, type Texts } from './fields'
import type { Shapes } from './shapes'

/** Who gets a notice. all: everybody in the area; duty: those there who have a duty; named: only the named. */
export interface Whom { reach: 'all' | 'duty' | 'named'; duties: string; units: Num[]; groups: Num[]; announce: Num[] }

/** A warning while it is written. */
export interface Form extends Shapes, Whom {
  /** The request's ID. It stays while the answer is unknown, so that a second click doesn't warn twice. */
  key: ID
  /** The warning that this one updates. */
  earlier?: Notice
  /** The held lifting that this update carries out for a part of the area. */
  settles?: ID
  hazard: string; colour?: WarningColour; divisions: string[]; place: string; issuer: string
  starts: string; ends: string
  /** The warning is real, although an exercise is running. */
  actual: boolean
  /** The texts that the dispatcher has changed. The others follow the template. */
  texts: Partial<Texts>
  recording?: Attachment
}

const ANY_DUTY = '*'

export const blank = (): Form => ({
  key: newID(), hazard: '', divisions: [], polygons: [], circles: [], place: '', issuer: '', starts: '', ends: '', actual: false, texts: {},
  reach: 'all', duties: '', units: [], groups: [], announce: [],
})

const worstPart = (n: Notice) => partsOf(n).find((p) => p.colour === n.colour && !p.all_clear)

/** A part's hazard as a draft names it. */
const hazardOf = (p?: WarningPart): string => (p?.hazard === OTHER ? FREE + (textOf(p).event ?? '') : p?.hazard ?? '')

/** Whom a warning has reached. Its update may reach more people, but not fewer. */
export function reachOf({ audience }: Notice): Whom['reach'] {
  const reachInArea = audience.duties?.length ? 'duty' : 'all'
  return audience.named_only ? 'named' : reachInArea
}

/** The form for an update of a warning. */
export function updating(n: Notice, now: number): Form {
  const { duties = [], units = [], groups = [], announce = [] } = n.audience
  return {
    ...blank(), ...(JSON.parse(JSON.stringify({ ...areaOf(n), units, groups, announce })) as Partial<Form>),
    earlier: n, hazard: hazardOf(worstPart(n)), colour: n.colour === 'unknown' ? undefined : n.colour,
    actual: !n.exercise,
    ends: endOf(n) > now ? toField(endOf(n)) : '', reach: reachOf(n),
    duties: duties.filter((d) => d !== ANY_DUTY).join('、'),
  }
}

export function audienceOf(w: Whom): Audience {
  const duties = w.duties.split(/[\s,;，；、]+/).filter(Boolean)
  const dutiesOrAny = duties.length ? duties : [ANY_DUTY]
  return {
    duties: w.reach === 'duty' ? dutiesOrAny : [], units: w.units, groups: w.groups, announce: w.announce,
    named_only: w.reach === 'named',
  }
}

const area = (f: Shapes & { divisions: string[] }) => ({ divisions: f.divisions, polygons: f.polygons, circles: f.circles })
const hasShapes = (f: Shapes): boolean => f.polygons.length + f.circles.length > 0
const sameArea = (f: Form): boolean => !!f.earlier && JSON.stringify(area(f)) === JSON.stringify(area(areaOf(f.earlier)))

/** An update keeps the earlier texts as long as they are still true. */
function inherited(f: Form): Partial<Texts> {
  const part = f.earlier && worstPart(f.earlier)
  if (!part || part.colour !== f.colour || hazardOf(part) !== f.hazard) return {}
  return { instruction: textOf(part).instruction, ...(sameArea(f) && !f.place ? { description: textOf(part).description } : {}) }
}

/** The earlier texts that an update replaces by the template's. They may hold the officer's own words. */
export function droppedTexts(f: Form): { field: keyof Texts; text: string }[] {
  if (!f.earlier) return []
  const earlier = textOf(worstPart(f.earlier))
  const kept = { ...inherited(f), ...f.texts }
  const wording = (means: string) => earlier.wordings?.find((w) => w.means === means)?.text
  // The template's headline ends with the colour, and then perhaps with what has changed.
  const headline = /色预警(（[^（）]*）)?$/.test(earlier.headline ?? '') ? '' : earlier.headline
  const texts = { ...earlier, headline, short: wording('SMS'), spoken: wording('SPEAKER') }
  return textFields
    .map((field) => ({ field, text: texts[field] ?? '' }))
    .filter(({ field, text }) => text && !(field in kept))
}

/** The default name of the area. If it is empty, the server chooses one. */
export function placeOf(f: Form, nameOf: (code: string) => string): string {
  if (sameArea(f)) return textOf(worstPart(f.earlier!)).places?.join('、') ?? ''
  return hasShapes(f) ? '' : f.divisions.map(nameOf).join('、')
}

/** What keeps a form from being sent, as a key under warnings.lacks. */
export function lacks(f: Form): string | undefined {
  if (!f.hazard || !f.colour) return 'hazard'
  if (f.polygons.some((g) => g.length < 3) || f.circles.some((c) => !c.metres && !sameArea(f))) return 'shape'
  // A drawn area needs a name, or the texts would say "the whole district".
  if (hasShapes(f) && !f.place.trim() && !sameArea(f)) return 'place'
  // An update must not empty the area.
  const areaEmpty = !f.divisions.length && !hasShapes(f)
  if (f.earlier && !sameArea(f) && areaEmpty) return 'area'
  if (f.reach === 'named' && !f.units.length && !f.groups.length && !f.announce.length) return 'named'
  return undefined
}

/** The draft for the preview. */
export function draftOf(f: Form, nameOf: (code: string) => string): WarningDraft & { audience: Audience } {
  return {
    hazard: f.hazard, colour: f.colour!, ...area(f), place: f.place || placeOf(f, nameOf), issuer: f.issuer, starts: fromField(f.starts),
    ends: fromField(f.ends), ...inherited(f), ...f.texts, recording: f.recording, audience: audienceOf(f), actual: f.actual,
    // Sent only if there is an audience to replace, since an older node refuses the field during an upgrade.
    new_audience: Object.keys(f.earlier?.audience ?? {}).length > 0 || undefined,
  }
}

/** The draft that is sent. */
export function requestOf(f: Form, nameOf: (code: string) => string): WarningDraft {
  const d = draftOf(f, nameOf)
  if (!f.earlier) return d
  // An unchanged area is sent empty, so that the server keeps the earlier one. That may have parts that the
  // form can't show, such as rivers.
  return sameArea(f) ? { ...d, divisions: [], polygons: [], circles: [] } : d
}

const colourWords = { red: '红色', orange: '橙色', yellow: '黄色', blue: '蓝色', unknown: '' }

/** Whether a changed text names other colours but not the chosen one, as after a late change of the colour. */
export function contradicts(f: Form): boolean {
  // The pattern matches a warning of any colour, such as 红色预警 (red warning).
  return Object.values(f.texts).some((text) => /[红橙黄蓝]色预警/.test(text) && !text.includes(colourWords[f.colour ?? 'unknown']))
}
