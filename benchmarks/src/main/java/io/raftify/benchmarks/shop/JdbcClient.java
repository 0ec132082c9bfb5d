package io.raftify.benchmarks.shop;

import io.raftify.benchmarks.shop.app.Order;
import io.raftify.benchmarks.shop.app.Shop;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** Calls the shop of {@code shop.sql}. The driver caches each connection's prepared statements. */
final class JdbcClient implements ShopClient {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int ROWS_PER_FETCH = 1_000;

    private final JdbcPool pool;

    JdbcClient(JdbcPool pool) {
        this.pool = pool;
    }

    @Override
    public void write(Job job, Order order) {
        // Outside the transaction, so that it holds no connection and no lock.
        String json = JSON.writeValueAsString(order);
        switch (job) {
            case SAVE -> pool.call(connection -> save(connection, order, json));
            case PLACE, BESTSELLER -> pool.inTransaction(connection -> placeByStatements(connection, order, json));
            case PLACE_BY_FUNCTION, BESTSELLER_BY_FUNCTION ->
                pool.call(connection -> placeByFunction(connection, order, json));
            default -> throw new IllegalArgumentException("PostgreSQL has no statement for " + job + ".");
        }
    }

    private static int save(Connection connection, Order order, String json) throws SQLException {
        try (PreparedStatement upsert = connection.prepareStatement(
                "insert into drafts values (?, ?::jsonb) on conflict (customer) do update set body = excluded.body")) {
            upsert.setInt(1, order.customer());
            upsert.setString(2, json);
            return upsert.executeUpdate();
        }
    }

    private static Shop.Receipt placeByStatements(Connection connection, Order order, String json) throws SQLException {
        try (PreparedStatement lower =
                        connection.prepareStatement("update stock set quantity = quantity - ? where item = ?");
                PreparedStatement raise = connection.prepareStatement(
                        "update totals set total = total + ? where customer = ? returning total");
                PreparedStatement insert = connection.prepareStatement("insert into orders values (?, ?, ?::jsonb)")) {
            BigDecimal amount = order.amount();
            raise.setBigDecimal(1, amount);
            raise.setInt(2, order.customer());
            BigDecimal total = decimal(raise);

            insert.setObject(1, order.id());
            insert.setInt(2, order.customer());
            insert.setString(3, json);
            insert.executeUpdate();

            // The stock comes last, so that a bestseller is locked for the shortest time.
            for (Order.Line line : inLockOrder(order)) {
                lower.setInt(1, line.quantity());
                lower.setInt(2, line.item());
                lower.addBatch();
            }
            lower.executeBatch();
            return new Shop.Receipt(order.id(), amount, total);
        }
    }

    private static Shop.Receipt placeByFunction(Connection connection, Order order, String json) throws SQLException {
        List<Order.Line> lines = inLockOrder(order);
        BigDecimal amount = order.amount();
        try (PreparedStatement place = connection.prepareStatement("select place(?, ?, ?::jsonb, ?, ?, ?)")) {
            place.setObject(1, order.id());
            place.setInt(2, order.customer());
            place.setString(3, json);
            place.setBigDecimal(4, amount);
            place.setObject(5, lines.stream().mapToInt(Order.Line::item).toArray());
            place.setObject(6, lines.stream().mapToInt(Order.Line::quantity).toArray());
            return new Shop.Receipt(order.id(), amount, decimal(place));
        }
    }

    /** Transactions that lock their rows in the same order cannot deadlock. */
    private static List<Order.Line> inLockOrder(Order order) {
        return order.lines().stream()
                .sorted(Comparator.comparingInt(Order.Line::item))
                .toList();
    }

    private static BigDecimal decimal(PreparedStatement query) throws SQLException {
        try (ResultSet row = query.executeQuery()) {
            row.next();
            return row.getBigDecimal(1);
        }
    }

    @Override
    public void placeAll(List<Order> orders) {
        pool.inTransaction(connection -> {
            for (Order order : orders) {
                placeByFunction(connection, order, JSON.writeValueAsString(order));
            }
            return orders.size();
        });
    }

    @Override
    public List<Order> page(int customer) {
        return ordersOf(customer, "select body from orders where customer = ? limit " + Shop.PAGE_SIZE);
    }

    @Override
    public Optional<Order> saved(Job job, int customer) {
        return ordersOf(customer, "select body from drafts where customer = ?").stream()
                .findFirst();
    }

    private List<Order> ordersOf(int customer, String sql) {
        List<byte[]> bodies = pool.call(connection -> {
            try (PreparedStatement query = connection.prepareStatement(sql)) {
                query.setInt(1, customer);
                List<byte[]> found = new ArrayList<>();
                try (ResultSet rows = query.executeQuery()) {
                    while (rows.next()) {
                        found.add(rows.getBytes(1));
                    }
                }
                return found;
            }
        });
        return bodies.stream().map(body -> JSON.readValue(body, Order.class)).toList();
    }

    @Override
    public Map<Integer, Integer> stock() {
        return byNumber("select item, quantity from stock", Integer.class);
    }

    @Override
    public Map<Integer, BigDecimal> totals() {
        return byNumber("select customer, total from totals", BigDecimal.class);
    }

    private <V> Map<Integer, V> byNumber(String sql, Class<V> type) {
        return pool.call(connection -> {
            try (PreparedStatement query = connection.prepareStatement(sql);
                    ResultSet rows = query.executeQuery()) {
                Map<Integer, V> values = new HashMap<>();
                while (rows.next()) {
                    values.put(rows.getInt(1), rows.getObject(2, type));
                }
                return values;
            }
        });
    }

    @Override
    public void forEachOrder(Consumer<Order> action) {
        // The driver uses a cursor only in a transaction.
        pool.inTransaction(connection -> {
            try (PreparedStatement query = connection.prepareStatement("select body from orders")) {
                query.setFetchSize(ROWS_PER_FETCH);
                try (ResultSet rows = query.executeQuery()) {
                    while (rows.next()) {
                        action.accept(JSON.readValue(rows.getBytes(1), Order.class));
                    }
                }
                return true;
            }
        });
    }
}
