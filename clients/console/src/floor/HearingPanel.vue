<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useLeftOut } from '../groups/leftout'
import { onlineCount } from '../people/count'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { nameWithSite } from '../sites/person'
import { useStatus } from '../status/store'
import Icon from '../ui/Icon.vue'
import { useVoice } from '../voice/store'
import type { Talk } from '../wire/types'
import { listenersOf, othersIn } from './hearing'
import { useFloor } from './store'

/** Shows who would hear this person in the selected talks (groups and calls). */
const props = defineProps<{ talks: { talk: Talk; name: string }[] }>()
const floor = useFloor()
const record = useRecord()
const voice = useVoice()
const session = useSession()
const status = useStatus()
const leftOut = useLeftOut()
const showDeaf = ref(false)

const self = computed(() => ({ unit: session.unit, connected: voice.connected }))
const others = (talk: string): number => {
  const s = floor.states.get(talk)
  return s ? othersIn(s, self.value) : 0
}
/** Selected groups in which nobody would hear, if there are several. */
const empty = computed(() => (props.talks.length > 1 ? props.talks.filter(({ talk }) => floor.states.has(talk) && others(talk) === 0) : []))
/** The patches that have a group which isn't selected. */
const partlySelected = computed(() => [...record.patches.values()]
  .filter((p) => p.groups.some((g) => !floor.selected.includes(String(g)))).map((p) => p.id))
const listeners = computed(() =>
  listenersOf(floor.selected.flatMap((talk) => floor.states.get(talk) ?? []), self.value, partlySelected.value))
const hearing = computed(() => listeners.value.n)
const hearingKey = computed(() => (listeners.value.exact ? 'ptt.hear' : 'ptt.hear_at_least'))
/** The names of those who are in the talks or meant for them, but can't hear. */
const deaf = computed(() => [
  ...new Set(floor.selected.flatMap((talk) => floor.states.get(talk)?.deaf ?? [])),
  ...leftOut.of(floor.selected.map(Number)).map((unit) => nameWithSite(unit)),
])
/** The groups' members, to show how many are online. Listeners are counted separately. */
const members = computed(() => new Set([...record.members.values()]
  .filter((m) => floor.selected.includes(String(m.group)) && m.unit !== session.unit)
  .map((m) => m.unit)))
const online = computed(() => [...members.value].filter((n) => status.online(n)).length)
watch(() => [floor.selected.join(), record.loaded], () => {
  const groups = floor.selected.map(Number).filter(Boolean)
  for (const group of groups) void Promise.allSettled([record.needMembers(group), leftOut.load(group)])
}, { immediate: true })
const known = computed(() => floor.selected.length > 0 && floor.selected.every((talk) => floor.states.has(talk)))
</script>

<template>
  <section class="ears" data-testid="hearing" :data-hearing="hearing">
    <template v-if="known">
      <b :class="hearing ? 'good' : 'bad'">{{ hearing ? $t(hearingKey, { n: hearing }) : $t('ptt.hear_none') }}</b>
      <button v-if="deaf.length" class="deaf small" :aria-expanded="showDeaf" @click="showDeaf = !showDeaf">
        <Icon name="warn" /> {{ $t('ptt.deaf', { n: deaf.length }) }}：{{ deaf.slice(0, 3).join('、') }}{{ deaf.length > 3 ? '…' : '' }}
      </button>
      <small v-if="hearing && empty.length" class="warn">
        <Icon name="warn" /> {{ $t('ptt.hear_none_in', { group: empty.map((e) => e.name).join('、') }) }}
      </small>
      <span v-if="members.size" :class="online < members.size ? 'warn' : 'dim'" data-testid="members-online">
        {{ onlineCount('ptt.online', [...members], (unit) => !!status.online(unit)) }}
      </span>
      <span v-else-if="!deaf.length && hearing && !empty.length" class="dim">{{ $t('ptt.all_hear') }}</span>
      <ul v-if="showDeaf && deaf.length" class="pop"><li v-for="d in deaf" :key="d">✖ {{ d }}</li></ul>
    </template>
    <span v-else class="dim">{{ $t('ptt.hear_unknown') }}</span>
  </section>
</template>

<style scoped>
.ears { position: relative; display: grid; justify-items: start; min-width: 0; }
.ears b { font-size: var(--type-large); line-height: 1.15; }
.deaf { border-color: var(--wait); color: var(--text); max-width: 100%; overflow: hidden; text-overflow: ellipsis; }
.pop {
  position: absolute; bottom: 100%; right: 0; background: var(--raised); border: 1px solid var(--wait); border-radius: .5rem; padding: .6rem 1rem; margin: 0;
  list-style: none; z-index: 20; max-height: 40vh; overflow: auto; min-width: 12rem;
}
</style>
