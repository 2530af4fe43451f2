import { ref, shallowReactive } from 'vue'

/** Has a key for each page. `pages.ts` adds them, so that this layer imports no page. */
export interface PageNames { dispatch: unknown }
type PageName = keyof PageNames

/** The name in the address, by which a wall screen can open a certain page. It may be empty or unknown. */
export const view = ref(location.hash.slice(1))
window.addEventListener('hashchange', () => { view.value = location.hash.slice(1) })

/** The pages that are in windows of their own. */
export const detached = shallowReactive(new Map<PageName, Window>())

export const isShown = (name: PageName): boolean => (view.value || 'dispatch') === name
/** The working screen stays at the desk: its window has only a second map. */
export const isElsewhere = (name: PageName): boolean => name !== 'dispatch' && detached.has(name)
export function go(name: PageName): void {
  if (isElsewhere(name)) detached.get(name)!.focus()
  else if (!isShown(name)) location.hash = view.value = name
}

/** The window in which the user works. */
export const activeWindow = (): Window => [...detached.values()].find((w) => w.document.hasFocus()) ?? window
