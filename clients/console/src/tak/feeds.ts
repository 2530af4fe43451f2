import { computed, onScopeDispose, ref, shallowRef } from 'vue'
import { useSession } from '../session/store'
import { now } from '../ui/time'
import { get } from '../wire/http'
import type { Feed, FeedTargets } from '../wire/types'

const [POLL_MS, IDLE_POLL_MS] = [3000, 30000]

/** What the Cursor-on-Target feeds report, while the calling component exists. */
export function useFeeds() {
  const session = useSession()
  const reply = shallowRef<FeedTargets>()
  const failed = ref(false)
  let [timer, stopped]: [ReturnType<typeof setTimeout> | undefined, boolean] = [undefined, false]

  async function poll(): Promise<void> {
    if (session.has('talk_anywhere')) {
      const fresh = await get<FeedTargets>('/tak/targets').catch(() => undefined)
      failed.value = !fresh
      reply.value = fresh ?? reply.value
    }
    if (!stopped) timer = setTimeout(() => void poll(), reply.value?.feeds?.length ? POLL_MS : IDLE_POLL_MS)
  }
  void poll()
  onScopeDispose(() => { stopped = true; clearTimeout(timer) })

  const feeds = computed(() => reply.value?.feeds ?? [])
  const mayBeAtUnreachedNode = (f: Feed) =>
    !!reply.value?.unreached?.length && !reply.value.items?.some((t) => t.feed === f.id)
  return {
    feeds,
    /** The page drops stale targets itself, so that none stays when the server is silent. */
    targets: computed(() => (feeds.value.length ? (reply.value?.items ?? []).filter((t) => t.stale > now.value) : [])),
    /** An empty sky must not be believed while these feeds are silent. */
    silent: computed(() => feeds.value.filter((f) => !f.online || failed.value || mayBeAtUnreachedNode(f))),
  }
}
