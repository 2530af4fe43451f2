import { onUnmounted, ref, watch, type Ref } from 'vue'
import { useRecord } from '../record/store'
import { useLink } from '../session/link'
import { sketchPath } from '../thin/sketch'
import { release, source } from '../wire/http'
import type { Attachment } from '../wire/types'

export const pathOf = (a: Attachment): string =>
  `/files/${encodeURIComponent(a.hash)}?name=${encodeURIComponent(a.name)}&type=${encodeURIComponent(a.type)}`

/**
 * The URLs of files by their hashes, or of their sketches until they arrive. They are loaded again when the page moves
 * to another node, or something arrives.
 */
export function usePreviews(files: () => Attachment[]): Ref<Record<string, string>> {
  const [record, link] = [useRecord(), useLink()]
  const urls = ref<Record<string, string>>({})
  const paths = () => files().flatMap((a) => {
    const coming = record.contents.get(a.hash)
    if (!coming) return { hash: a.hash, path: pathOf(a) }
    return coming.sketch?.state === 'here' ? { hash: a.hash, path: sketchPath(a.hash) } : []
  })
  let unmounted = false
  watch(() => [link.node, ...paths().map((x) => x.path)].join(), async () => {
    for (const { hash, path } of paths()) {
      const url = await source(path).catch(() => '')
      release(unmounted ? url : urls.value[hash]) // a URL may hold its file in memory
      if (!unmounted) urls.value[hash] = url
    }
  }, { immediate: true })
  onUnmounted(() => { unmounted = true; Object.values(urls.value).forEach(release) })
  return urls
}
