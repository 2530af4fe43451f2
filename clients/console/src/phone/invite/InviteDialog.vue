<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref, watch } from 'vue'
import { treeOf, within } from '../../people/book'
import { usePeople } from '../../people/store'
import { inBook, siteOf } from '../../record/find'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { attempt } from '../../ui/fault'
import Modal from '../../ui/Modal.vue'
import NumberPicker from '../../people/NumberPicker.vue'
import type { ID, Num } from '../../wire/types'
import EnrolledPhones from './EnrolledPhones.vue'
import InvitationSheet from './InvitationSheet.vue'
import PersonalSheets from './PersonalSheets.vue'
import { useInvitations } from './store'

/** Invites the phones of a user, of a team or of people in the address book, and shows who has enrolled. */
const props = defineProps<{ user?: string; groups?: Num[]; org?: string; person?: Num }>()
const emit = defineEmits<{ close: [] }>()
const record = useRecord()
const session = useSession()
const store = useInvitations()
// Inviting a team needs the right 'patch'; inviting one person needs 'admin_users'.
const kinds = ['book', ...(session.has('patch') ? ['team'] : []), ...(session.has('admin_users') ? ['person'] : [])]
const kind = ref(props.org || props.person ? 'book' : props.user ? 'person' : kinds[1])
const approve = ref(false)
const org = ref(props.org)
const picked = ref<Num[]>(props.person ? [props.person] : [])
const book = computed(() => usePeople().people.filter((p) => p.kind === 'person'
  && (inBook(p.number) || siteOf(p.number) === session.site?.number) && !record.units.get(p.number)?.self_named))
const branches = computed(() => treeOf(book.value))
const people = computed(() =>
  (org.value === undefined ? picked.value : book.value.filter((p) => within(p, org.value!)).map((p) => p.number)))
const user = ref(props.user ?? '')
const groups = ref<Num[]>(props.groups ?? [])
const team = ref('')
const uses = ref(20)
const validHours = ref(24)
/** How long the phones stay enrolled. 0 means as long as the site allows. */
const enrolmentDays = ref(0)
watch(kind, (k) => { enrolmentDays.value = k === 'team' ? 7 : 0 }, { immediate: true })
const shown = ref<ID>()
const sheet = computed(() => store.invitations.find((i) => i.id === shown.value))
const users = computed(() => [...record.users.values()].filter((u) => !u.disabled)
  .sort((a, b) => record.personOf(a.name).localeCompare(record.personOf(b.name), 'zh')))
const ready = computed(() => !!{ person: user.value, team: groups.value.length, book: people.value.length }[kind.value])
let unfollow = () => {}
onMounted(() => { unfollow = store.follow() })
onUnmounted(() => unfollow())

const create = () => attempt(async () => {
  const term = { minutes: validHours.value * 60, days: enrolmentDays.value }
  if (kind.value === 'book') {
    const title = org.value?.split('/').at(-1) ?? (people.value.length === 1 ? record.nameOf(people.value[0]) : '')
    shown.value = await store.invitePeople(people.value, { ...term, team: title, groups: groups.value })
    return
  }
  const invitee = kind.value === 'person' ? { user: user.value }
    : { groups: groups.value, team: team.value.trim(), uses: uses.value, approve: approve.value || undefined }
  shown.value = (await store.invite({ ...invitee, ...term })).id
})
</script>

<template>
  <Modal :title="$t('invite.title')" wide @close="emit('close')">
    <PersonalSheets v-if="sheet?.people" :key="sheet.id" :invitation="sheet" @back="shown = undefined" />
    <InvitationSheet v-else-if="sheet" :invitation="sheet" @back="shown = undefined" />
    <form v-else id="invite" class="form noprint" @submit.prevent="create">
      <div class="row" role="radiogroup" :aria-label="$t('invite.whom')">
        <label v-for="k in kinds" :key="k" class="inline">
          <input v-model="kind" type="radio" :value="k" :data-testid="`invite-${k}`" />{{ $t(`invite.${k}`) }}
        </label>
      </div>
      <template v-if="kind === 'book'">
        <label class="field"><span>{{ $t('people.org') }}</span><select v-model="org" data-testid="invite-org">
          <option :value="undefined">{{ $t('invite.pick') }}</option>
          <option value="">{{ $t('people.all') }}（{{ book.length }}）</option>
          <option v-for="b in branches" :key="b.path" :value="b.path">{{ b.path }}（{{ b.count }}）</option>
        </select></label>
        <NumberPicker v-if="org === undefined" v-model="picked" :kinds="['unit']" book own />
        <div v-if="session.has('patch')" class="field">
          <span>{{ $t('invite.more_groups') }}</span><NumberPicker v-model="groups" :kinds="['group']" />
        </div>
      </template>
      <label v-else-if="kind === 'person'" class="field"><span>{{ $t('invite.user') }}</span>
        <select v-model="user" required data-testid="invite-user">
          <option v-for="u in users" :key="u.name" :value="u.name">{{ record.personOf(u.name) }}（{{ u.name }}）</option>
        </select></label>
      <template v-else>
        <div class="field"><span>{{ $t('invite.groups') }}</span><NumberPicker v-model="groups" :kinds="['group']" /></div>
        <div class="row">
          <label class="field grow">
            <span>{{ $t('invite.name') }}</span><input v-model="team" maxlength="40" :placeholder="groups[0] ? record.nameOf(groups[0]) : ''" />
          </label>
          <label class="field">
            <span>{{ $t('invite.uses') }}</span>
            <input v-model.number="uses" type="number" min="1" max="500" required data-testid="invite-uses" />
          </label>
        </div>
        <label class="inline"><input v-model="approve" type="checkbox" data-testid="invite-approve" />{{ $t('invite.approve') }}</label>
      </template>
      <div class="row">
        <label class="field"><span>{{ $t('invite.valid') }}</span><select v-model="validHours">
          <option v-for="h in [1, 24, 72, 168]" :key="h" :value="h">{{ $t(`invite.hours.h${h}`) }}</option>
        </select></label>
        <label class="field"><span>{{ $t('invite.lasts') }}</span><select v-model="enrolmentDays">
          <option v-for="d in [1, 7, 30, 0]" :key="d" :value="d">{{ $t(`invite.days.d${d}`) }}</option>
        </select></label>
        <span class="grow"></span>
        <button class="primary" :disabled="!ready" data-testid="invite-create">{{ $t('invite.create') }}</button>
      </div>
      <p class="dim">{{ $t(`invite.${kind}_hint`) }}</p>
    </form>
    <EnrolledPhones class="noprint" @show="shown = $event" />
  </Modal>
</template>
