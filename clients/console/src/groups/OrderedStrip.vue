<script setup lang="ts">
import { ref } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import FromBackup from '../status/FromBackup.vue'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import { stamp } from '../ui/time'
import type { ID, RollCall } from '../wire/types'
import { useOrdered } from './ordered'
import OrderedSequel from './OrderedSequel.vue'
import { groupsOf } from './orders'
import RealMark from '../plans/RealMark.vue'
import { writerOf } from '../warnings/words'

/** Shows the orders that this person has to confirm, on every page and over the video wall. */
const ordered = useOrdered()
const record = useRecord()
const whom = (r: RollCall) => (r.group ? groupsOf(r) : [useSession().unit]).map(record.nameOf).join('、')
const busy = ref<ID>()
async function confirm(r: RollCall) {
  busy.value = r.id
  await attempt(() => ordered.confirm(r))
  busy.value = undefined
}
</script>

<template>
  <section v-if="ordered.open.length" class="ordered" :aria-label="$t('ordered.title')" data-testid="ordered">
    <div v-for="r in ordered.open" :key="r.id" class="order night" :data-testid="`ordered-${r.id}`">
      <Icon name="siren" class="pulse" />
      <span v-if="r.exercise" class="chip">{{ $t('exercise.tag') }}</span><RealMark :mark="r.exercise" />
      <div class="grow">
        <FromBackup :at="r.start" :text="$t('ordered.from_backup')" :resent="$t('ordered.resent')" />
        <b class="text">{{ r.order }}</b>
        <span>{{ $t('ordered.by', { by: writerOf(r.by), at: stamp(r.start), group: whom(r) }) }}</span>
        <OrderedSequel :order="r" />
      </div>
      <button data-testid="ordered-confirm" :disabled="busy === r.id" @click="confirm(r)">{{ $t('ordered.confirm') }}</button>
    </div>
  </section>
</template>

<style scoped>
.ordered { max-height: 45vh; overflow: auto; flex: none; }
.order {
  display: flex; flex-wrap: wrap; gap: .5rem 1rem; align-items: center; padding: .5rem .9rem; background: var(--alarm); color: var(--alarm-ink);
  border-bottom: 2px solid var(--alarm-dim); font-size: 1.1rem;
}
.order > :first-child { font-size: 2rem; } .grow { flex: 1 1 14rem; } .text { display: block; font-size: 1.6rem; line-height: 1.25; overflow-wrap: anywhere; }
button {
  background: var(--alarm-ink); color: var(--alarm); border: 3px solid var(--alarm-ink); font-weight: 700; font-size: 1.3rem; min-height: 3.2rem;
  padding: .3rem 1.2rem;
}
</style>
