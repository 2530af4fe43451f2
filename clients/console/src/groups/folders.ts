import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { i18n } from '../i18n'
import { keepArranged } from '../session/arranged'
import { explain } from '../ui/fault'
import type { Settings } from '../ui/settings'
import { useSettings } from '../ui/settings'
import { toast } from '../ui/toast'
import type { Num } from '../wire/types'

/** Groups under a name that a dispatcher chose. */
export interface Folder { name: string; groups: Num[] }
interface Kept { favourites: Num[]; folders: Folder[]; theme: Settings['theme'] }

/** A dispatcher's favourites and folders, and the page's theme. The site keeps them. */
export const useFolders = defineStore('folders', () => {
  const settings = useSettings()
  const favourites = ref<Num[]>([])
  const folders = reactive<Folder[]>([])
  /** The filter of the page: '' for all, 'heard', 'favourites', or "/" and a folder's name. */
  const shelf = ref('')

  function take(text: string | null): void {
    let kept: Partial<Kept> = {}
    try { kept = JSON.parse(text || '{}') as Kept } catch { /* start with none */ }
    favourites.value = kept.favourites ?? []
    folders.splice(0, folders.length, ...(kept.folders ?? []))
    settings.theme = kept.theme ?? settings.theme
    shelf.value = ''
  }
  // keepArranged passes the user's stored text to `take`, and returns a function that stores `text()`.
  const save = keepArranged('groups', {
    take,
    text: () => JSON.stringify({ favourites: favourites.value, folders, theme: settings.theme } satisfies Kept),
    refused: (err) => toast(i18n.global.t('folders.unsaved', { why: explain(err) }), 'warn'),
  })
  watch([favourites, folders, () => settings.theme], save)

  const isFavourite = (n: Num) => favourites.value.includes(n)
  function favour(n: Num): void { favourites.value = isFavourite(n) ? favourites.value.filter((g) => g !== n) : [...favourites.value, n] }
  /** Creates or replaces a folder. An empty one is removed. */
  function put(name: string, groups: Num[]): void {
    const at = folders.findIndex((f) => f.name === name)
    if (!groups.length) {
      if (at >= 0) folders.splice(at, 1)
      if (shelf.value === `/${name}`) shelf.value = ''
      return
    }
    if (at < 0) folders.push({ name, groups })
    else folders.splice(at, 1, { name, groups })
  }
  /** The favourites and folders, each to be added as a whole where groups are selected. */
  const sets = computed<Folder[]>(() => [
    ...(favourites.value.length ? [{ name: i18n.global.t('folders.favourites'), groups: favourites.value }] : []), ...folders,
  ])
  return { favourites, folders, shelf, isFavourite, favour, put, sets }
})
