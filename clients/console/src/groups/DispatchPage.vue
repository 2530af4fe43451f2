<script setup lang="ts">
import Icon from '../ui/Icon.vue'
import { computed, onMounted, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import CallBoard from '../calls/CallBoard.vue'
import { useFloor } from '../floor/store'
import RecentBursts from '../journal/RecentBursts.vue'
import { useRecord } from '../record/store'
import { useSites } from '../sites/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { useHold } from '../ui/places'
import type { Num, Patch } from '../wire/types'
import { del, post } from '../wire/http'
import CardWall from './CardWall.vue'
import ChooseBar from './ChooseBar.vue'
import { useFolders } from './folders'
import GroupCard from './GroupCard.vue'
import GroupFilter from './GroupFilter.vue'
import OrderPanel from './OrderPanel.vue'
import { shown } from './shown'
import TemporaryDialog from './TemporaryDialog.vue'
import InviteDialog from '../phone/invite/InviteDialog.vue'

const record = useRecord()
const floor = useFloor()
const session = useSession()
const sites = useSites()
const folders = useFolders()
const { t } = useI18n()
onMounted(() => { if (!sites.loaded) void sites.load() })
/**
 * While this is set, a click on a card ticks its group: for a patch, or for an action on several groups.
 * Otherwise a click selects the group for talking.
 */
const choosing = ref<'' | 'patch' | 'several'>('')
const temporaryDialogOpen = ref(false)
const inviting = ref(false)
const ticked = ref(new Set<Num>())
const patchName = ref('')
const searchText = ref('')
const orderGroups = ref<Num[]>([])
const heard = computed(() => record.groupList.map((g) => g.number).filter((n) => floor.use(String(n)).listen || floor.monitored.has(String(n))))
/**
 * The groups heard here are shown above the others. A card changes sides only while nobody uses the list, so
 * that it doesn't move away from the pointer or lose the focus.
 */
const above = shallowRef(new Set<Num>())
const { busy: listInUse, hold: trackUse } = useHold()
watch([() => heard.value.join(), listInUse], () => {
  if (!listInUse.value) above.value = new Set(heard.value)
}, { immediate: true })
/** No search or folder hides a group that is selected or ticked, or in which somebody talks or calls for help. */
const alwaysShown = (n: Num) => {
  const state = floor.states.get(String(n))
  return floor.use(String(n)).selected || !!state?.talker || !!state?.alarms?.length || ticked.value.has(n)
}
/** `shelf` is the filter: '' for all, 'heard', 'favourites', or "/" and a folder's name. */
const list = computed(() => shown(record.groupList, {
  text: searchText.value, site: session.site?.number ?? 0, shelf: folders.shelf, favourites: folders.favourites, folders: folders.folders,
  heard: (n) => above.value.has(n), alwaysShown,
}))
const all = computed(() => [...list.value.heard, ...list.value.others])
const emptyText = computed(() => {
  if (!record.loaded) return t('ui.loading')
  return record.groupList.length ? t('folders.not_found') : t('groups.none')
})
const patches = computed(() => [...record.patches.values()].sort((a, b) => a.at - b.at))

function toggleTick(n: Num) {
  const next = new Set(ticked.value)
  if (next.has(n)) next.delete(n)
  else next.add(n)
  ticked.value = next
}
/** The other sites that share some of the ticked groups but not all. A patch would let them hear the rest, too. */
const newlyHearingSites = computed(() => {
  const sitesPerGroup = [...ticked.value].map((n) => record.shared.get(n) ?? [])
  const sharingAny = new Set(sitesPerGroup.flat())
  return [...sharingAny].filter((s) => sitesPerGroup.some((sites) => !sites.includes(s)))
})
function toggleMode(what: typeof choosing.value) {
  choosing.value = choosing.value === what ? '' : what
  ticked.value = new Set()
  patchName.value = ''
}
const stopChoosing = () => toggleMode('')
/** The groups of the open folder are ticked already, so that the folder can be edited. */
function chooseSeveral() {
  toggleMode('several')
  if (choosing.value) ticked.value = new Set(folders.folders.find((f) => `/${f.name}` === folders.shelf)?.groups)
}
/** Enter in the search field ticks or selects the first group found. */
function takeFirstFound() {
  const first = all.value.find((g) => !ticked.value.has(g.number))
  if (searchText.value.trim() && first) {
    if (choosing.value) toggleTick(first.number)
    else floor.select(String(first.number), true)
    searchText.value = ''
  }
}
watch(() => folders.shelf, () => { if (choosing.value === 'several') stopChoosing() })
async function createPatch() {
  const groups = [...ticked.value]
  if (newlyHearingSites.value.length) {
    const siteNames = newlyHearingSites.value.map((s) => sites.nameOf(s)).join('、')
    if (!(await ask(t('patch.partners', { sites: siteNames }), t('patch.begin')))) return
  }
  const title = patchName.value.trim() || groups.map(record.nameOf).join('＋')
  const created = await attempt(async () => {
    const p = await post<Patch>('/patches', { name: title, groups })
    if (p?.id) record.patches.set(p.id, p)
  })
  if (created) stopChoosing()
}
async function dissolve(p: Patch) { if (await attempt(() => del(`/patches/${p.id}`))) record.patches.delete(p.id) }
</script>

<template>
  <div class="dispatch">
    <section class="left">
      <div class="row tools">
        <h2>{{ $t('groups.title') }}</h2>
        <span class="grow"></span>
        <span v-for="p in patches" :key="p.id" class="chip warn patch" :data-testid="`patch-${p.id}`">
          <Icon name="patch" /> {{ p.name }}<small
            v-if="p.name !== p.groups.map(record.nameOf).join('＋')"
            class="dim"
          >{{ p.groups.map(record.nameOf).join(' + ') }}</small>
          <button v-if="session.has('patch')" class="small danger" :data-testid="`patch-part-${p.id}`" @click="dissolve(p)">{{ $t('patch.part') }}</button>
        </span>
        <button :class="{ on: choosing === 'several' }" :aria-pressed="choosing === 'several'" data-testid="choose" @click="chooseSeveral">
          {{ choosing === 'several' ? $t('ui.cancel') : $t('folders.choose') }}
        </button>
        <button v-if="session.has('patch')" :class="{ on: choosing === 'patch' }" data-testid="patch-begin" @click="toggleMode('patch')">
          <Icon name="patch" /> {{ choosing === 'patch' ? $t('ui.cancel') : $t('patch.begin') }}
        </button>
        <button v-if="session.has('patch')" data-testid="temporary-open" @click="temporaryDialogOpen = true">＋ {{ $t('temporary.begin') }}</button>
        <button v-if="session.has('patch')" data-testid="invite-open" @click="inviting = true">{{ $t('invite.open_dialog') }}</button>
      </div>
      <GroupFilter v-model="searchText" :count="all.length" @enter="takeFirstFound" />
      <ChooseBar
        v-if="choosing === 'several'" :chosen="[...ticked]" @all="ticked = new Set(all.map((g) => g.number))" @order="orderGroups = [...ticked]; stopChoosing()"
        @done="stopChoosing()"
      />
      <form v-if="choosing === 'patch'" class="row patchbar" @submit.prevent="createPatch">
        <b>{{ $t('patch.choose') }}</b><span class="dim">{{ $t('patch.what') }}</span><span class="grow"></span>
        <input v-model="patchName" :placeholder="$t('patch.name_hint')" :aria-label="$t('patch.name_hint')" />
        <button class="primary" data-testid="patch-create" :disabled="ticked.size < 2">{{ $t('patch.create', { n: ticked.size }) }}</button>
      </form>
      <p v-if="!all.length" class="empty">{{ emptyText }}</p>
      <div class="scroll" v-bind="trackUse">
        <CardWall
          v-for="part in [list.heard, list.others]" :key="Number(part === list.heard)" v-slot="{ group: g }" :class="{ others: part === list.others }"
          :groups="part" :height="part === list.heard ? 150 : 80"
        >
          <GroupCard :group="g" :patching="!!choosing" :chosen="ticked.has(g.number)" @choose="toggleTick(g.number)" />
        </CardWall>
      </div>
    </section>
    <aside class="right">
      <CallBoard />
      <OrderPanel :to="orderGroups" />
      <RecentBursts />
    </aside>
    <TemporaryDialog v-if="temporaryDialogOpen" @close="temporaryDialogOpen = false" />
    <InviteDialog v-if="inviting" :groups="floor.selected.map(Number).filter((n) => record.groups.has(n))" @close="inviting = false" />
  </div>
</template>

<style scoped>
.dispatch { height: 100%; display: grid; grid-template-columns: 1fr minmax(20rem, 25%); gap: .6rem; padding: .6rem; min-height: 0; }
.left, .right { min-height: 0; min-width: 0; display: flex; flex-direction: column; gap: .5rem; }
.others:not(:empty) { margin-top: .55rem; }
.patch { padding: .15rem .2rem .15rem .7rem; gap: .5rem; }
.patchbar { background: var(--wait-bg); border: 1px dashed var(--wait); border-radius: .5rem; padding: .4rem .7rem; }
</style>
