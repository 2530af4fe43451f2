import { ref } from 'vue'
// Only the type is imported, because the pages import this file.
import type { PageName } from '../pages'

/** The name in the address, by which a wall screen can open a certain page. It may be empty or unknown. */
export const view = ref(location.hash.slice(1))
window.addEventListener('hashchange', () => { view.value = location.hash.slice(1) })

export const isShown = (name: PageName): boolean => view.value === name
export function go(name: PageName): void { location.hash = name; view.value = name }
