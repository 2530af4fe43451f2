<script setup lang="ts">
import { computed, watch } from 'vue'
import { dotted } from '../queue/matter'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { useStatus } from '../status/store'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { pass } from './deeds'
import { useOpenMatters } from './open'
import { titleOf } from './words'

/** Passes the matter that has a part to a colleague. Only those who are there are offered, the seated ones first. */
const props = defineProps<{ part: string }>()
const emit = defineEmits<{ close: [] }>()
const [open, record, session, status] = [useOpenMatters(), useRecord(), useSession(), useStatus()]
const matter = computed(() => open.having(props.part))
watch(() => matter.value?.taker, () => emit('close'))
const colleagues = computed(() => {
  const seated = record.positionList.flatMap((p) => p.occupant || [])
  const online = [...record.people].filter(([user, unit]) => !user.startsWith('phone.') && status.online(unit))
  return [...new Set([...seated, ...online.map(([user]) => user)])].filter((user) => user !== session.name)
})
const deskOf = (user: string) => record.positionList.find((p) => p.occupant === user)?.name
async function choose(user: string): Promise<void> {
  if (await attempt(() => pass(matter.value!, user))) emit('close')
}
</script>

<template>
  <Modal v-if="matter" :title="titleOf(matter)" @close="emit('close')">
    <p>{{ $t(colleagues.length ? 'matter.pass_to' : 'matter.nobody') }}</p>
    <p class="row">
      <button v-for="user in colleagues" :key="user" :data-testid="`pass-${user}`" @click="choose(user)">
        {{ dotted(record.personOf(user), deskOf(user)) }}
      </button>
    </p>
  </Modal>
</template>
