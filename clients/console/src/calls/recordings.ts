import { onScopeDispose, ref, watch } from 'vue'
import { openDialog } from '../queue/dialog'
import ClipDialog from '../video/ClipDialog.vue'
import { all, query } from '../wire/http'
import type { Talk, VideoRecording } from '../wire/types'

interface Period { from: number; to: number }
/** The last pictures of a call reach the disk a moment after its end. */
const SETTLE_MS = 3000

/** The recorded pictures of the video calls in a period, as far as this user may see them. */
export function useCallRecordings(period: () => Period | undefined) {
  const recordings = ref<VideoRecording[]>([])
  let timer: ReturnType<typeof setTimeout> | undefined
  const path = (): string => (period() ? `/video/recordings${query({ calls: 1, ...period() })}` : '')
  async function load(): Promise<void> {
    const asked = path()
    const found = asked ? await all<VideoRecording>(asked).catch(() => recordings.value) : []
    if (asked === path()) recordings.value = found
  }
  watch(path, () => {
    void load()
    clearTimeout(timer)
    if (Date.now() - (period()?.to ?? 0) < SETTLE_MS) timer = setTimeout(() => void load(), SETTLE_MS)
  }, { immediate: true })
  onScopeDispose(() => clearTimeout(timer))

  /** One recording for each far end that was in a call or a group. */
  const of = (talk: Talk): VideoRecording[] =>
    [...new Map(recordings.value.filter((r) => r.talks?.includes(talk)).map((r) => [r.source, r])).values()]
  const play = (r: VideoRecording, past: Period): void =>
    openDialog(ClipDialog, { source: { id: r.source, name: r.name }, past })
  return { of, play }
}
