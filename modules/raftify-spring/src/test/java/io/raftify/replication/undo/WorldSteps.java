package io.raftify.replication.undo;

import io.raftify.replication.undo.MutableKeys.Team;
import org.jspecify.annotations.NullMarked;

/** Where a command enters a {@link World}. */
@NullMarked
final class WorldSteps {

    private final World world;
    private final Turn turn;

    WorldSteps(World world, Turn turn) {
        this.world = world;
        this.turn = turn;
    }

    /** One step for each field. */
    Choice choice() {
        Choice choice = new Choice(turn);
        addFacadeFields(choice);
        addHolders(choice);
        addConverted(choice);
        addLibraries(choice);
        addSubclasses(choice);
        addKeys(choice);
        return choice.step("keptKeys", new CollectionSteps<>(turn, Shapes.WORD, world.keptKeys, true)::take)
                .step("keptValues", new CollectionSteps<>(turn, Account.SHAPE, world.keptValues, true)::take)
                .step("keptRange", new MapSteps<>(turn, Shapes.WORD, Account.SHAPE, world.keptRange, true)::take)
                .step("keptReadOnly", new CollectionSteps<>(turn, Node.SHAPE, world.keptReadOnly, true)::take);
    }

    private void addFacadeFields(Choice choice) {
        choice.use("arrayList", Shapes.NODES, () -> world.arrayList)
                .use("linkedList", Shapes.ACCOUNTS, () -> world.linkedList)
                .use("vector", Shapes.ACCOUNTS, () -> world.vector)
                .use("stack", Shapes.WORDS, () -> world.stack)
                .use("copyOnWriteList", Shapes.ACCOUNT_LIST, () -> world.copyOnWriteList)
                .use("arrayDeque", Shapes.NODES, () -> world.arrayDeque)
                .use("concurrentQueue", Shapes.ACCOUNTS, () -> world.concurrentQueue)
                .use("concurrentDeque", Shapes.WORDS, () -> world.concurrentDeque)
                .use("priorityQueue", Shapes.ACCOUNTS, () -> world.priorityQueue)
                .use("hashSet", Shapes.WORDS, () -> world.hashSet)
                .use("linkedSet", Shapes.WORDS, () -> world.linkedSet)
                .use("linkedAccounts", Shapes.ACCOUNTS, () -> world.linkedAccounts)
                .use("treeSet", Shapes.ACCOUNTS, () -> world.treeSet)
                .use("concurrentSet", Shapes.NODES, () -> world.concurrentSet)
                .use("skipListSet", Shapes.WORDS, () -> world.skipListSet)
                .use("hashMap", Shapes.NODES_BY_WORD, () -> world.hashMap)
                .use("linkedMap", Shapes.ACCOUNTS_BY_WORD, () -> world.linkedMap)
                .use("linkedWords", Shapes.WORDS_BY_WORD, () -> world.linkedWords)
                .use("treeMap", Shapes.ACCOUNTS_BY_WORD, () -> world.treeMap)
                .use("concurrentMap", Shapes.ACCOUNTS_BY_WORD, () -> world.concurrentMap)
                .use("skipListMap", Shapes.ACCOUNTS_BY_NODE, () -> world.skipListMap)
                .use("synchronizedList", Shapes.ACCOUNTS, () -> world.synchronizedList)
                .use("synchronizedMap", Shapes.ACCOUNTS_BY_WORD, () -> world.synchronizedMap);
    }

    private void addHolders(Choice choice) {
        choice.variable("root", Node.SHAPE, () -> world.root, value -> world.root = value)
                .variable("assignable", Shapes.ACCOUNTS, () -> world.assignable, value -> world.assignable = value)
                .use("nestedWords", Shapes.NESTED_WORDS, () -> world.nestedWords)
                .use("groups", Shapes.GROUPS, () -> world.groups)
                .use("nestedMaps", Shapes.NESTED_MAPS, () -> world.nestedMaps)
                .use("nestedGroups", Shapes.NESTED_GROUPS, () -> world.nestedGroups)
                .use("notes", Shapes.NOTES, () -> world.notes)
                .use("parcels", Shapes.PARCELS, () -> world.parcels)
                .variable("optional", Shapes.OPTIONAL, () -> world.optional, value -> world.optional = value)
                .use("reference", Shapes.REFERENCE, () -> world.reference)
                .variable("nodeArray", Shapes.NODE_ARRAY, () -> world.nodeArray, value -> world.nodeArray = value)
                .variable("groupArray", Shapes.GROUP_ARRAY, () -> world.groupArray, value -> world.groupArray = value)
                .use("numbers", Shapes.NUMBERS, () -> world.numbers)
                .use("counters", Shapes.COUNTERS, () -> world.counters)
                .use("byDay", Shapes.BY_DAY, () -> world.byDay);
    }

    private void addConverted(Choice choice) {
        choice.variable("bits", Shapes.BITS, () -> world.bits, value -> world.bits = value)
                .use("dates", Shapes.DATES, () -> world.dates)
                .variable("dateArray", Shapes.DATE_ARRAY, () -> world.dateArray, value -> world.dateArray = value)
                .use("documents", Shapes.DOCUMENTS, () -> world.documents)
                .use("baskets", Shapes.BASKETS, () -> world.baskets)
                .use("wrappedDocuments", Shapes.WRAPPED_DOCUMENTS, () -> world.wrappedDocuments)
                .use("wrappedBits", Shapes.WRAPPED_BITS, () -> world.wrappedBits)
                .use("bitsReference", Shapes.BITS_REFERENCE, () -> world.bitsReference)
                .variable(
                        "wordMultimap",
                        Shapes.WORD_MULTIMAP,
                        () -> world.wordMultimap,
                        value -> world.wordMultimap = value)
                .variable(
                        "accountMultimap",
                        Shapes.ACCOUNT_MULTIMAP,
                        () -> world.accountMultimap,
                        value -> world.accountMultimap = value)
                .variable(
                        "dateMultimap",
                        Shapes.DATE_MULTIMAP,
                        () -> world.dateMultimap,
                        value -> world.dateMultimap = value)
                .use("badgeMultimap", Shapes.BADGE_MULTIMAP, () -> world.badgeMultimap)
                .use("multimaps", Shapes.MULTIMAPS, () -> world.multimaps);
    }

    private void addLibraries(Choice choice) {
        choice.use("caseInsensitive", Shapes.CASE_INSENSITIVE, () -> world.caseInsensitive)
                .use("caseInsensitiveDates", Shapes.CASE_INSENSITIVE_DATES, () -> world.caseInsensitiveDates)
                .use("nestedCaseInsensitive", Shapes.NESTED_CASE_INSENSITIVE, () -> world.nestedCaseInsensitive)
                .use("multiValue", Shapes.MULTI_VALUE, () -> world.multiValue)
                .use("evicting", Shapes.EVICTING, () -> world.evicting)
                .use("wrappedEvicting", Shapes.ACCOUNTS_BY_WORD, () -> world.wrappedEvicting);
        if (!turn.needsSnapshots()) {
            choice.use("nestedAccessOrder", Shapes.NESTED_ACCESS_ORDER, () -> world.nestedAccessOrder);
        }
    }

    private void addSubclasses(Choice choice) {
        choice.use("newestFirst", Shapes.ACCOUNT_LIST, () -> world.newestFirst)
                .use("markingSet", Shapes.WORDS, () -> world.markingSet)
                .use("markingMap", Shapes.WORDS_BY_WORD, () -> world.markingMap)
                .use("markingTree", Shapes.WORDS_BY_WORD, () -> world.markingTree);
    }

    private void addKeys(Choice choice) {
        choice.use("linkedBadges", Shapes.BADGES, () -> world.linkedBadges)
                .use("sortedBadges", Shapes.BADGES, () -> world.sortedBadges)
                .step("teams", () -> turn.repeat(3, this::rankTeam))
                .use("nestedBadges", Shapes.NESTED_BADGES, () -> world.nestedBadges)
                .variable("byBadge", Shapes.BY_BADGE, () -> world.byBadge, value -> world.byBadge = value)
                .variable("byList", Shapes.BY_LIST, () -> world.byList, value -> world.byList = value)
                .variable("sets", Shapes.SETS, () -> world.sets, value -> world.sets = value)
                .step("ranking", () -> turn.repeat(3, this::rank));
    }

    /** Reaches a team through the list, so that a rollback refills the ranking before the team's queue. */
    private void rankTeam() {
        if (world.teams.size() < 3) {
            world.teams.add(new Team(turn.below(12)));
        }
        Team team = turn.pick(world.teams);
        turn.see(world.rankedTeams.remove(team));
        team.replaceBest(turn.below(12));
        turn.see(world.rankedTeams.add(team));
        turn.see(world.rankedTeams.toString());
    }

    /** Changes what the comparator of {@link World#ranking} reads. */
    private void rank() {
        String player = WordShape.numbered(turn.below(8));
        if (!turn.isReckless() || turn.oneIn(2)) {
            turn.see(world.ranking.remove(player));
        }
        world.scores.put(player, turn.below(5));
        turn.see(world.ranking.add(player));
        turn.see(world.ranking.first());
    }
}
