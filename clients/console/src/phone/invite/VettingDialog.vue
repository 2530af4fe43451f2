<script setup lang="ts">
import { watch } from 'vue'
import { usePeople } from '../../people/store'
import { useRecord } from '../../record/store'
import { attempt } from '../../ui/fault'
import Modal from '../../ui/Modal.vue'
import { stamp } from '../../ui/time'
import type { EnrolledPhone } from '../../wire/types'
import { useInvitations } from './store'
import { useVetting } from './vetting'

/** Lets a dispatcher decide about the phones that wait. */
const emit = defineEmits<{ close: [] }>()
const [vetting, people, record] = [useVetting(), usePeople(), useRecord()]
void attempt(people.load)
watch(() => vetting.waiting.length, (n) => { if (!n) emit('close') })
/** The claimed entry may have been merged since. */
const claimed = (p: EnrolledPhone) => record.currentNumber(p.claim ?? 0)
const mobilesOf = (p: EnrolledPhone) => people.contacts.get(claimed(p) || p.unit)?.mobiles?.join('、')
</script>

<template>
  <Modal :title="$t('vet.waiting', vetting.waiting.length)" wide @close="emit('close')">
    <p class="dim">{{ $t('vet.hint') }}</p>
    <table><tbody><tr v-for="p in vetting.waiting" :key="p.id" :data-testid="`vet-${p.unit}`">
      <td>
        <b>{{ vetting.described(p.unit) }}</b>
        <div class="dim">{{ stamp(p.at) }} · {{ $t(p.waits ? 'vet.outside' : 'vet.inside') }}</div>
      </td>
      <td><div v-if="p.claim">{{ $t('vet.claims', { whom: vetting.described(claimed(p)) }) }}</div>{{ mobilesOf(p) }}</td>
      <td>
        <span class="row">
          <button
            v-if="p.claim" class="small primary" data-testid="vet-same"
            @click="attempt(() => vetting.merge(p.unit, claimed(p)))"
          >{{ $t('vet.same') }}</button>
          <button class="small" data-testid="vet-admit" @click="attempt(() => vetting.admit(p.unit))">
            {{ $t(p.claim ? 'vet.other' : 'vet.admit') }}
          </button>
          <button class="small danger" data-testid="vet-revoke" @click="attempt(() => useInvitations().revokeOwner(p))">
            {{ $t('invite.revoke_owner') }}
          </button>
        </span>
      </td>
    </tr></tbody></table>
  </Modal>
</template>

<style scoped>
td .row { justify-content: flex-end; }
</style>
