import type { MaybeRefOrGetter, Ref } from 'vue'
import { reactive, ref, toValue, watch } from 'vue'
import type { Stored } from './drafts'
import { useDrafts } from './drafts'

export interface Draft {
  /** The form isn't as it started. */
  changed: boolean
  /** The form began with what was typed earlier. */
  restored: boolean
  /** A field that the user has changed was changed by somebody else too. `DraftNote` says so. */
  clashes: boolean
  /** Deletes the draft and resets the form. It also works after the form has closed. */
  clear: () => void
  /** Like `clear`, but keeps what the user has typed since `sent` was sent. Returns whether the form is empty now. */
  clearSent: (sent: unknown) => boolean
}

type Fields = Record<string, unknown>
const hasFields = (x: unknown): x is Fields => typeof x === 'object' && x !== null && !Array.isArray(x)
const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)

/** Applies the user's changes, from `base` to `mine`, to the form as it is now. */
function merge(base: unknown, mine: unknown, now: unknown, clash: () => void): unknown {
  if (same(base, mine)) return now
  if (hasFields(base) && hasFields(mine) && hasFields(now)) {
    const merged = Object.keys({ ...now, ...mine }).map((k) => [k, merge(base[k], mine[k], now[k], clash)])
    return Object.fromEntries(merged.filter(([, x]) => x !== undefined))
  }
  if (!same(base, now) && !same(mine, now)) clash()
  return mine
}

/** An object keeps its identity, so that a form can hold on to it. */
function replace(content: Ref<unknown>, by: unknown): void {
  if (!hasFields(content.value) || !hasFields(by)) { content.value = by; return }
  for (const key of Object.keys(content.value)) if (!(key in by)) delete content.value[key]
  Object.assign(content.value, by)
}

/**
 * A form's content, which outlives a change of page and a reload. It must be JSON, and never holds a secret.
 * `start` makes the untouched form. Set `edits` if that comes from something which others may change meanwhile:
 * then only the fields that the user has changed are restored.
 */
export function useDraft<T>(name: MaybeRefOrGetter<string>, start: () => T, edits = false): [Ref<T>, Draft] {
  const drafts = useDrafts()
  const content = ref() as Ref<T>
  const draft = reactive({ changed: false, restored: false, clashes: false, clear, clearSent })
  const stored = () => drafts.texts.get(toValue(name))
  /** The untouched form, and the stored text that `content` shows. */
  let base: unknown
  let shown: string | undefined
  let loading = false

  function restore(kept: Stored, fresh: T): unknown {
    if (edits) return merge(kept.base, kept.value, fresh, () => { draft.clashes = true })
    return hasFields(fresh) && hasFields(kept.value) ? { ...fresh, ...kept.value } : kept.value
  }
  function load(): void {
    shown = stored()
    const [kept, fresh] = [shown ? JSON.parse(shown) as Stored : undefined, start()]
    base = fresh === undefined ? undefined : JSON.parse(JSON.stringify(fresh))
    draft.clashes = !!kept?.clashes
    loading = true
    replace(content, kept ? restore(kept, fresh) : fresh)
    loading = false
    draft.changed = draft.restored = !same(content.value, base)
  }
  function save(): void {
    if (loading) return
    const kept: Stored = { at: Date.now(), value: content.value, ...(edits ? { base, clashes: draft.clashes } : {}) }
    draft.changed = !same(content.value, base)
    shown = draft.changed ? JSON.stringify(kept) : undefined
    drafts.put(toValue(name), shown)
  }
  function clear(): void {
    drafts.put(toValue(name))
    load()
  }
  function clearSent(sent: unknown): boolean {
    const text = stored() // `content` is stale once the form has closed
    if (text && !same((JSON.parse(text) as Stored).value, sent)) return false
    clear()
    return true
  }

  load()
  // A phone may kill the page at any moment, so every change is saved at once.
  watch(() => JSON.stringify(content.value), save, { flush: 'sync' })
  watch([() => toValue(name), stored], ([now, text], [before]) => {
    if (now !== before || text !== shown) load()
  }, { flush: 'sync' })
  return [content, draft]
}
