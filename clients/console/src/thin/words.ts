import { computed } from 'vue'
import { useSettings } from '../ui/settings'
import { stamp } from '../ui/time'
import { kinds } from '../wire/kinds'
import type { Attachment, FileWay, ThinWay } from '../wire/types'
import { sketchKind } from './sketch'
import { en, zh } from './way_texts'

/** These texts don't go through vue-i18n, because the phone's page doesn't load the console's. */
export const wayWords = computed(() => (useSettings().locale === 'en' ? en : zh))

export const bearerName = (b: string): string =>
  kinds.value.bearers[b]?.[useSettings().locale === 'en' ? 'en' : 'zh'] ?? (wayWords.value.bearer as Record<string, string>)[b] ?? b

function waitText(ms: number | undefined): string {
  if (!ms) return wayWords.value.silent
  const minutes = Math.max(1, Math.round(ms / 60e3))
  return minutes < 120 ? wayWords.value.minutes(minutes) : wayWords.value.hours(Math.round(minutes / 60))
}

export function wayText(w: ThinWay): string {
  const [words, by, to] = [wayWords.value, bearerName(w.bearer ?? ''), w.name || `#${w.site}`]
  if (w.held) return words[w.held](by, to)
  if (w.left) return words.sent(by, to, stamp(w.left).slice(0, -3)) + (w.place ? words.again : '')
  return w.place ? words.in_line(by, to, w.place) + waitText(w.wait_ms) : words.further(to)
}

export function fileWayText(w: FileWay): string {
  const [words, to] = [wayWords.value.file, w.name || `#${w.site}`]
  const [whole, small] = [words.whole[w.kind], words.small[w.kind]]
  if (w.state === 'waiting') return w.way ? words.on_its_way(small, wayText(w.way)) : words.waiting(small, to)
  return w.state === 'arrived' ? words.arrived(small, to) : words[w.state](whole, to)
}

/** What will become of a draft's attachments, once for each kind. */
export const draftFileTexts = (files: Attachment[]): string[] =>
  [...new Set(files.map((file) => wayWords.value.file.draft[sketchKind(file) ?? 'other']))]

/** Whether the sender should think of another means. */
export const isDoubtful = (w: ThinWay): boolean => !!w.held || (!!w.place && !w.wait_ms)

export const worstFirst = (ways: ThinWay[]): ThinWay[] =>
  [...ways].sort((a, b) => Number(isDoubtful(b)) - Number(isDoubtful(a)) || (b.wait_ms ?? 0) - (a.wait_ms ?? 0))
